package crdt

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// MaxTotal is the upper bound of each total in a Stock, so that JavaScript represents it exactly and sums do not
// overflow.
const MaxTotal = 1<<53 - 1

// Move is a kind of change to the units in an escrow account.
type Move string

const (
	Added   Move = "added"   // units were added to the account
	Taken   Move = "taken"   // units were sold from the account
	Given   Move = "given"   // units were transferred to the account Line.Other
	Counted Move = "counted" // units of the abandoned account Line.Other were written off after an operator recounted the stock
)

// Line is the key of one running total of a Stock, such as the units that one escrow account has sold.
//
// An escrow account holds one region's right to sell part of the units, and is named after the log in which it was
// opened. Only the database that owns the account raises its totals. Totals are also keyed by log, so that if two
// copies of that database have both sold units, their sales add up.
type Line struct {
	Till  Origin // the escrow account
	Move  Move
	Other Origin // the counterpart account; zero unless Move is Given or Counted
	Log   Origin // the log that recorded the changes
}

// Stock is a counter that never falls below 0 (I18; a bounded counter, Balegas et al., 2015). Its totals only rise, and
// merge by maximum. An escrow account sells or transfers only the balance shown by the locally known totals. This is
// safe because other accounts can only increase that balance.
type Stock map[Line]int64

// Join returns the elementwise maximum of s and t. It modifies neither.
func (s Stock) Join(t Stock) Stock {
	both := make(Stock, max(len(s), len(t)))
	for _, side := range []Stock{s, t} {
		for line, total := range side {
			both[line] = max(both[line], total)
		}
	}
	return both
}

// Units returns the balance of each escrow account whose balance is positive. A balance can be negative if an abandoned
// account was written off before all of its sales were known; such an account counts as empty.
func (s Stock) Units() map[Origin]int64 {
	units := map[Origin]int64{}
	for line, total := range s {
		switch line.Move {
		case Added:
			units[line.Till] += total
		case Taken:
			units[line.Till] -= total
		case Given:
			units[line.Till] -= total
			units[line.Other] += total
		case Counted:
			units[line.Other] -= total
		}
	}
	maps.DeleteFunc(units, func(_ Origin, n int64) bool { return n <= 0 })
	return units
}

// Transferred returns the total number of units that the first escrow account has transferred to the second.
func (s Stock) Transferred(from, to Origin) (n int64) {
	for line, total := range s {
		if line.Move == Given && line.Till == from && line.Other == to {
			n += total
		}
	}
	return n
}

// Sales returns the total number of units sold from an escrow account.
func (s Stock) Sales(account Origin) (n int64) {
	for line, total := range s {
		if line.Move == Taken && line.Till == account {
			n += total
		}
	}
	return n
}

// String lists the totals, sorted and separated by commas. Each has the form "ACCOUNT MOVE [OTHER_ACCOUNT] LOG TOTAL".
func (s Stock) String() string {
	lines := make([]string, 0, len(s))
	for line, total := range s {
		text := line.Till.String() + " " + string(line.Move) + " "
		if line.Other != (Origin{}) {
			text += line.Other.String() + " "
		}
		lines = append(lines, text+line.Log.String()+" "+strconv.FormatInt(total, 10))
	}
	slices.Sort(lines)
	return strings.Join(lines, ",")
}

// ParseStock parses the output of Stock.String. The stock must have at least one total.
func ParseStock(text string) (Stock, error) {
	s := Stock{}
	for part := range strings.SplitSeq(text, ",") {
		line, total, ok := parseStockTotal(strings.Split(part, " "))
		if !ok || s[line] > 0 {
			return nil, fmt.Errorf("%.64q is not a valid stock total", part)
		}
		s[line] = total
	}
	return s, nil
}

func parseStockTotal(words []string) (line Line, total int64, ok bool) {
	if len(words) < 4 {
		return line, 0, false
	}
	var errs [4]error
	line.Till, errs[0] = ParseOrigin(words[0])
	switch line.Move = Move(words[1]); line.Move {
	case Added, Taken:
		ok = len(words) == 4
	case Given, Counted:
		line.Other, errs[1] = ParseOrigin(words[2])
		ok = len(words) == 5 && line.Other != line.Till
	}
	line.Log, errs[2] = ParseOrigin(words[len(words)-2])
	total, errs[3] = strconv.ParseInt(words[len(words)-1], 10, 64)
	return line, total, ok && errors.Join(errs[:]...) == nil && 0 < total && total <= MaxTotal
}
