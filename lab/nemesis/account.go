package nemesis

import (
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/pangea-db/pangea/region"
)

// fate is what a client knows of a write.
type fate int

const (
	refused fate = iota // it had no effect
	unknown             // it may stand
	fragile             // it was acknowledged, and may be lost with the disks of the only region that had it
	firm                // it was acknowledged, and stays
)

// pieces are those of some writes, by their fate.
type pieces [firm + 1]int64

func (p pieces) acknowledged() int64 { return p[firm] + p[fragile] }
func (p pieces) possible() int64     { return p.acknowledged() + p[unknown] }

func (p pieces) String() string {
	return fmt.Sprintf("%d for certain, %d that lost disks may have taken along, %d without an answer", p[firm], p[fragile], p[unknown])
}

// account is what clients know of one stock.
type account struct {
	key string
	lot int64 // what one add brings, at most

	excused atomic.Bool // a region that was put back whole may have given pieces again that it had sold

	mu           sync.Mutex
	added, taken pieces
	oversold     string // the first moment at which more was sold than added
}

// The promises of a stock.
const (
	notOversold = "no more is sold than was added"
	noneAppears = "no piece of a stock appears without a cause"
	noneIsGone  = "no piece of a stock vanishes without a cause"
)

// begin books a write that is about to be sent, and returns the function that books its fate.
func (a *account) begin(add bool, by int64) (end func(fate)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	of := &a.taken
	if add {
		of = &a.added
	}
	of[unknown] += by
	return func(f fate) {
		a.mu.Lock()
		defer a.mu.Unlock()
		of[unknown] -= by
		of[f] += by
		if a.oversold == "" && a.taken.acknowledged() > a.added.possible() {
			a.oversold = a.String()
		}
	}
}

func (a *account) String() string {
	return fmt.Sprintf("%s: added were %v; taken were %v", a.key, a.added, a.taken)
}

// judge returns the promise that a level breaks once all writes have ended, and the proof; "" if it breaks none. A sale that was lost
// with disks leaves its pieces frozen, and never on sale.
func (a *account) judge(l region.Level) (promise, proof string) {
	proof = fmt.Sprintf("%v; left are %d, and %d of them frozen", a, l.Left, l.Frozen)
	switch {
	case l.Left+a.taken.possible() < a.added[firm]:
		return noneIsGone, proof
	case a.excused.Load():
	case a.oversold != "":
		return notOversold, a.oversold
	case l.Left-l.Frozen+a.taken.acknowledged() > a.added.possible(), l.Left+a.taken[firm] > a.added.possible():
		return noneAppears, proof
	}
	return "", ""
}

// counted is how many of the frozen pieces a person finds, who takes each possible sale for a real one.
func (a *account) counted(l region.Level) int64 {
	return max(0, min(l.Frozen, a.added.acknowledged()-a.taken.possible()-(l.Left-l.Frozen)))
}
