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

// MaxPieces is how many pieces one write may add to a stock, take or release.
const MaxPieces = 1_000_000_000_000

// Till is that from which a database sells (I18).
type Till struct {
	Name crdt.Origin
	// Sure is that the database has all that the till has sold and given. Only then does its next epoch keep the till.
	Sure bool
}

// After returns the till of a database that begins a log.
func (t Till) After(log crdt.Origin) Till {
	if t.Sure {
		return t
	}
	return Till{Name: log, Sure: true}
}

// Tills says whose the tills of a stock are, as far as a region knows.
type Tills struct {
	Own    crdt.Origin
	Proven bool // the own log is: the next write opens no other till
	Peers  []PeerTill
}

// PeerTill is the present till of another region.
type PeerTill struct {
	Name   crdt.Origin
	Log    uint32 // the epoch of the region's present log; 0 if it has not been heard
	Proven bool   // as in Tills
	Near   bool   // the region is in reach, and serves
}

// Frozen reports whether no region sells from a till: its region has another one, or is not in topology.yaml. One that is later than
// the log which the region has reported has just been opened.
func (t Tills) Frozen(till crdt.Origin) bool {
	return till != t.Own && !slices.ContainsFunc(t.Peers, func(p PeerTill) bool { return p.Name == till || p.Name.Region == till.Region && p.Log < till.Epoch })
}

// Reported reports whether a till is the present one of a peer, by its last report. Only such a till gets gifts (I18).
// After a loss, a region could reuse the name of an unreported till, and sell its pieces again.
func (t Tills) Reported(till crdt.Origin) bool {
	return slices.ContainsFunc(t.Peers, func(p PeerTill) bool { return p.Name == till })
}

// Level sums up the pieces of each till.
func (t Tills) Level(pieces map[crdt.Origin]int64) Level {
	l := Level{Here: pieces[t.Own]}
	for till, n := range pieces {
		if l.Left += n; t.Frozen(till) {
			l.Frozen += n
		}
	}
	return l
}

// Shortage returns the error of a take of more pieces than the own till has.
func (t Tills) Shortage(key string, want int64, pieces map[crdt.Origin]int64) *Shortage {
	s := &Shortage{Key: key, Want: want, Level: t.Level(pieces)}
	for _, blames := range []func(crdt.Origin) bool{
		func(till crdt.Origin) bool { return !t.Frozen(till) },
		func(till crdt.Origin) bool {
			return !t.Frozen(till) && !slices.ContainsFunc(t.Peers, func(p PeerTill) bool { return p.Near && p.Name == till })
		},
		func(till crdt.Origin) bool { return t.Frozen(till) && s.NeedsFrozen() },
	} {
		var most int64
		for _, till := range slices.SortedFunc(maps.Keys(pieces), crdt.Origin.Compare) {
			if till != t.Own && blames(till) && pieces[till] > most {
				s.Region, most = till.Region, pieces[till]
			}
		}
	}
	return s
}

// Level is how many pieces of a stock are left in the world, how many of them a region can sell, and how many no region can.
type Level struct {
	Left   int64 `json:"left"`
	Here   int64 `json:"here"`
	Frozen int64 `json:"frozen"`
}

// String is the Value in the Result of a write to a stock.
func (l Level) String() string {
	return strconv.FormatInt(l.Left, 10) + " " + strconv.FormatInt(l.Here, 10) + " " + strconv.FormatInt(l.Frozen, 10)
}

// LevelOf reads what String returns.
func LevelOf(value string) Level {
	var n [3]int64
	for i, word := range strings.SplitN(value, " ", len(n)) {
		n[i], _ = strconv.ParseInt(word, 10, 64)
	}
	return Level{n[0], n[1], n[2]}
}

// Shortage is the error of a take for which the region lacks the rights. Nothing was written.
type Shortage struct {
	Key  string
	Want int64
	Level
	Region string // that has most of what is lacking: frozen pieces if these are needed, else those out of reach, else any
}

// SoldOut reports whether the world has too few pieces.
func (s *Shortage) SoldOut() bool { return s.Left < s.Want }

// NeedsFrozen reports whether the pieces that are on sale do not suffice.
func (s *Shortage) NeedsFrozen() bool { return s.Left-s.Frozen < s.Want }

func (s *Shortage) Error() string {
	return fmt.Sprintf("a take of %d finds %d pieces here, of %d", s.Want, s.Here, s.Left)
}

// ErrNotFrozen is the error of a release of more pieces than are frozen.
var ErrNotFrozen = errors.New("fewer pieces are frozen")
