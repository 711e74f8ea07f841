package nemesis

import (
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestAccount_JudgesALevel(t *testing.T) {
	for name, c := range map[string]struct {
		added, taken pieces
		left, frozen int64
		broken       string
		counted      int64
	}{
		"all adds up":                    {added: pieces{firm: 9}, taken: pieces{firm: 4, refused: 7}, left: 5},
		"one too many":                   {added: pieces{firm: 9}, taken: pieces{firm: 4}, left: 6, broken: noneAppears},
		"one too many, frozen":           {added: pieces{firm: 9}, taken: pieces{firm: 4}, left: 6, frozen: 1, broken: noneAppears},
		"one too few":                    {added: pieces{firm: 9}, taken: pieces{firm: 4, refused: 1}, left: 4, broken: noneIsGone},
		"an unanswered take stands":      {added: pieces{firm: 9}, taken: pieces{unknown: 4}, left: 5},
		"an unanswered take does not":    {added: pieces{firm: 9}, taken: pieces{unknown: 4}, left: 9, frozen: 6, counted: 2},
		"an unanswered add stands":       {added: pieces{unknown: 9}, taken: pieces{firm: 4}, left: 5, frozen: 5},
		"an add is lost with disks":      {added: pieces{firm: 2, fragile: 9}, left: 2, frozen: 1, counted: 1},
		"a lost sale is frozen":          {added: pieces{firm: 9}, taken: pieces{fragile: 2}, left: 9, frozen: 3, counted: 1},
		"a lost sale is on sale again":   {added: pieces{firm: 9}, taken: pieces{fragile: 2}, left: 9, frozen: 1, broken: noneAppears},
		"more is sold than was ever had": {added: pieces{firm: 2, unknown: 1, refused: 5}, taken: pieces{firm: 2, fragile: 2}, broken: notOversold},
	} {
		a := &account{}
		for f, by := range c.added {
			a.begin(true, by)(fate(f))
		}
		for f, by := range c.taken {
			a.begin(false, by)(fate(f))
		}
		l := region.Level{Left: c.left, Frozen: c.frozen}
		if broken, proof := a.judge(l); broken != c.broken || a.counted(l) != c.counted {
			t.Errorf("%s: got %q (%s) and %d counted, want %q and %d", name, broken, proof, a.counted(l), c.broken, c.counted)
		}
	}
}

// A later add does not make up for pieces that were sold before they were there.
func TestAccount_RemembersAnOversale(t *testing.T) {
	a := &account{}
	a.begin(false, 1)(firm)
	a.begin(true, 1)(firm)
	if broken, _ := a.judge(region.Level{}); broken != notOversold {
		t.Errorf("got %q, want %q", broken, notOversold)
	}
}
