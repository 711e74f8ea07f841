package state

import (
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestRules_EveryClassHasThem(t *testing.T) {
	for _, c := range region.Classes() {
		if rulesOf(c) == nil {
			t.Errorf("rulesOf lacks %s", c)
		}
	}
}

// A join writes nothing if Len is 0.
func TestRows_LenCountsEveryClass(t *testing.T) {
	for op := range region.Op(255) {
		if op == region.ReclaimExpiry { // it needs only the life
			continue
		}
		rows := NewRows()
		rows.Want(&region.Write{Op: op, Of: region.Profile, Key: "k", Fields: []region.Field{{Name: "f"}}, Lines: []region.Write{{Op: region.PutProfile}}})
		if rows.Lives = nil; rows.Len() == 0 {
			t.Errorf("Len lacks the rows of %s", op.Class())
		}
	}
}
