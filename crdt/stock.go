package crdt

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// MaxTotal bounds each total of a Stock, so that JavaScript reads it right and sums do not overflow.
const MaxTotal = 1<<53 - 1

// Move is what happens to pieces of a stock.
type Move string

const (
	Added   Move = "added"   // they came into the till
	Taken   Move = "taken"   // they were sold from it
	Given   Move = "given"   // it passed them to the other till
	Counted Move = "counted" // it struck them from the other till, which is frozen
)

// Line names a total of a Stock. A till holds the rights to a part of the pieces, and is named by the log in which it was opened. Only
// the till's database raises the totals of its lines, each by one log: if two copies of it have sold, their sales add up.
type Line struct {
	Till  Origin
	Move  Move
	Other Origin // zero unless the move is Given or Counted
	Log   Origin // that has the moves
}

// Stock is a counter that never falls below 0 (I18; a bounded counter, Balegas et al., 2015). Its totals only rise, and merge by their
// maximum. A till takes and gives only what it has by the totals that it knows: others can only add to that.
type Stock map[Line]int64

// Join returns the higher of each total. It changes neither stock.
func (s Stock) Join(t Stock) Stock {
	both := make(Stock, max(len(s), len(t)))
	for _, side := range []Stock{s, t} {
		for line, total := range side {
			both[line] = max(both[line], total)
		}
	}
	return both
}

// Pieces returns what each till has, if it has any. A frozen till may have sold more than is known of it: then it has none.
func (s Stock) Pieces() map[Origin]int64 {
	pieces := map[Origin]int64{}
	for line, total := range s {
		switch line.Move {
		case Added:
			pieces[line.Till] += total
		case Taken:
			pieces[line.Till] -= total
		case Given:
			pieces[line.Till] -= total
			pieces[line.Other] += total
		case Counted:
			pieces[line.Other] -= total
		}
	}
	for till, n := range pieces {
		if n <= 0 {
			delete(pieces, till)
		}
	}
	return pieces
}

// Gifts returns how many pieces one till has given to another.
func (s Stock) Gifts(from, to Origin) (n int64) {
	for line, total := range s {
		if line.Move == Given && line.Till == from && line.Other == to {
			n += total
		}
	}
	return n
}

// Sales returns how many pieces were taken from a till.
func (s Stock) Sales(till Origin) (n int64) {
	for line, total := range s {
		if line.Move == Taken && line.Till == till {
			n += total
		}
	}
	return n
}

// String lists the totals in order, as in "us added us 9,us given eu us.2 3": till, move, any other till, log and total.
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

// ParseStock reads what String returns for a stock with at least one total.
func ParseStock(text string) (Stock, error) {
	s := Stock{}
	for part := range strings.SplitSeq(text, ",") {
		line, total, ok := parseLine(strings.Split(part, " "))
		if !ok || s[line] > 0 {
			return nil, fmt.Errorf("%.64q is no total of a stock", part)
		}
		s[line] = total
	}
	return s, nil
}

func parseLine(words []string) (line Line, total int64, ok bool) {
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
