package region

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// MaxStockUnitsPerWrite is the maximum number of stock units that one write may add, take or release.
const MaxStockUnitsPerWrite = 1_000_000_000_000

// EscrowAccount is the account from which a region's database sells stock without coordination (I18).
type EscrowAccount struct {
	Name crdt.Origin
	// BalanceVerified is true if the database is known to contain all sales and transfers of the escrow account.
	// Otherwise the balance may be too high, so the region opens a new account when it starts a new log.
	BalanceVerified bool
}

// ForNewLog returns the escrow account to sell from when the database starts a new log. It keeps the current account if
// the balance is verified, and otherwise opens a new account named after the log.
func (t EscrowAccount) ForNewLog(log crdt.Origin) EscrowAccount {
	if t.BalanceVerified {
		return t
	}
	return EscrowAccount{Name: log, BalanceVerified: true}
}

// EscrowAccounts is a region's knowledge of the current escrow account of every region.
type EscrowAccounts struct {
	Own         crdt.Origin
	LogVerified bool // this region has ruled out a rollback of its log, and will therefore keep its escrow account
	Peers       []PeerAccount
}

// PeerAccount is the current escrow account of another region.
type PeerAccount struct {
	Name        crdt.Origin
	Epoch       uint32 // the peer's current epoch; 0 if the peer has not reported
	LogVerified bool   // the peer has ruled out a rollback of its log, and will therefore keep its escrow account
	Available   bool   // the peer is reachable and serves clients
}

// IsFrozen reports whether an escrow account is abandoned, so that no region can sell its units. That happens when its
// region opens another account or is removed from topology.yaml. An account that is newer than its region's latest
// status report is not frozen.
func (t EscrowAccounts) IsFrozen(account crdt.Origin) bool {
	return account != t.Own && !slices.ContainsFunc(t.Peers, func(p PeerAccount) bool {
		return p.Name == account || p.Name.Region == account.Region && p.Epoch < account.Epoch
	})
}

// IsCurrentPeerAccount reports whether a peer's latest status report names account as its escrow account. Only such an
// account may receive transfers (I18). A region that loses its database could reopen an unreported account, and would
// then sell the transferred units twice.
func (t EscrowAccounts) IsCurrentPeerAccount(account crdt.Origin) bool {
	return slices.ContainsFunc(t.Peers, func(p PeerAccount) bool { return p.Name == account })
}

// StockLevel computes the stock level from the balance of each escrow account.
func (t EscrowAccounts) StockLevel(units map[crdt.Origin]int64) StockLevel {
	l := StockLevel{LocalUnits: units[t.Own]}
	for account, n := range units {
		if l.UnsoldUnits += n; t.IsFrozen(account) {
			l.FrozenUnits += n
		}
	}
	return l
}

// NewShortageError returns the error for a purchase of more units than this region's escrow account holds.
func (t EscrowAccounts) NewShortageError(key string, requested int64, units map[crdt.Origin]int64) *ShortageError {
	s := &ShortageError{Key: key, Requested: requested, StockLevel: t.StockLevel(units)}
	for _, blames := range []func(crdt.Origin) bool{
		func(account crdt.Origin) bool { return !t.IsFrozen(account) },
		func(account crdt.Origin) bool {
			return !t.IsFrozen(account) && !slices.ContainsFunc(t.Peers, func(p PeerAccount) bool { return p.Available && p.Name == account })
		},
		func(account crdt.Origin) bool { return t.IsFrozen(account) && s.NeedsFrozenUnits() },
	} {
		var largest int64
		for _, account := range slices.SortedFunc(maps.Keys(units), crdt.Origin.Compare) {
			if account != t.Own && blames(account) && units[account] > largest {
				s.Region, largest = account.Region, units[account]
			}
		}
	}
	return s
}

// StockLevel counts the unsold units of a stock: UnsoldUnits in all regions, LocalUnits in this region's escrow
// account, and FrozenUnits in abandoned accounts from which no region can sell.
type StockLevel struct {
	UnsoldUnits int64 `json:"left"`
	LocalUnits  int64 `json:"here"`
	FrozenUnits int64 `json:"frozen"`
}

// String encodes l as the Result.Value of a write to a stock.
func (l StockLevel) String() string {
	return strconv.FormatInt(l.UnsoldUnits, 10) + " " + strconv.FormatInt(l.LocalUnits, 10) + " " + strconv.FormatInt(l.FrozenUnits, 10)
}

// ParseStockLevel parses the output of StockLevel.String.
func ParseStockLevel(value string) StockLevel {
	var n [3]int64
	for i, word := range strings.SplitN(value, " ", len(n)) {
		n[i], _ = strconv.ParseInt(word, 10, 64)
	}
	return StockLevel{n[0], n[1], n[2]}
}

// ShortageError rejects a stock purchase for which the region's escrow account has too few units. Nothing was written.
type ShortageError struct {
	Key       string
	Requested int64
	StockLevel
	// Region is the other region to blame for the shortage: the one that holds the most units. If the purchase needs
	// units from abandoned escrow accounts, only those count. Otherwise unavailable regions are blamed first.
	Region string
}

// SoldOut reports whether all regions together have fewer units than requested.
func (s *ShortageError) SoldOut() bool { return s.UnsoldUnits < s.Requested }

// NeedsFrozenUnits reports whether the purchase asks for more units than remain outside abandoned (frozen) escrow
// accounts.
func (s *ShortageError) NeedsFrozenUnits() bool { return s.UnsoldUnits-s.FrozenUnits < s.Requested }

func (s *ShortageError) Error() string {
	return fmt.Sprintf("cannot take %d units: this region holds %d of the remaining %d", s.Requested, s.LocalUnits, s.UnsoldUnits)
}

// ErrTooFewFrozenUnits rejects a request to put more units back on sale than the abandoned (frozen) escrow accounts
// hold.
var ErrTooFewFrozenUnits = errors.New("fewer units are frozen")

// ErrStockHasSales rejects a SetStock that would raise a stock that has sales, without StockArgs.Restock.
var ErrStockHasSales = errors.New("the stock has sales")

// FrozenStockWarning is the Problem.Kind that reports frozen units.
const FrozenStockWarning = "frozen-stock"
