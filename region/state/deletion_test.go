package state_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// The donor has applied the write, but its deletion had not seen it.
func TestJoin_ListsWhatADeletionHadNotSeen(t *testing.T) {
	for _, write := range []region.Write{
		{Op: region.PutProfile, Value: "1"}, {Op: region.PatchPrefs, Fields: []region.Field{{Name: "a", Value: "1"}, {Name: "b", Value: "2"}}}, {Op: region.SpliceText, Value: "a"},
	} {
		for seen, want := range map[bool]int{true: 0, false: 1} {
			w := newLifecycleWorld(t, 0)
			ap, eu := w.regions[0], w.regions[1]
			write.Key = "k"
			if w.do(ap, write); seen {
				w.catchUp(eu)
			}
			w.do(eu, region.Write{Op: region.DeleteRecord, RecordClass: write.Class(), Key: "k"})
			w.catchUp(eu)
			var lost []state.Conflict
			err := state.Join("ap", ap.side(), eu.side(), 100, func(_ *state.Rows, account *state.LedgerDelta) error {
				lost = append(lost, account.Conflicts...)
				return nil
			})
			if err != nil || len(lost) != want {
				t.Errorf("%s, seen %t: conflicts %+v, want %d; %v", write.Class(), seen, lost, want, err)
			}
		}
	}
}

// The writer reads a bounded number of a deleted set's rows, and never says that it is gone without knowing.
func TestMustExist_OfADeletedSet(t *testing.T) {
	for _, c := range []struct {
		deleted int
		newer   bool
		want    error
	}{{10, false, region.ErrNotFound}, {10, true, nil}, {1200, true, region.ErrUnavailable}} {
		w := newLifecycleWorld(t, 0)
		ap := w.regions[0]
		var writes []region.Write
		for i := range c.deleted {
			writes = append(writes, region.Write{Op: region.AddTag, Key: "k", Member: fmt.Sprint(i)})
		}
		w.do(ap, writes...)
		if w.do(ap, region.Write{Op: region.DeleteRecord, RecordClass: region.Tags, Key: "k"}); c.newer {
			w.do(ap, region.Write{Op: region.AddTag, Key: "k", Member: "z"})
		}
		write, rows := region.Write{Op: region.AddTag, Key: "k", Member: "y", MustExist: true}, state.NewRows()
		rows.AddWriteReads(&write)
		if ap.rows.LoadReadSet(rows); rows.AddExpiryReads(&write) {
			ap.rows.LoadReadSet(rows)
		}
		p := state.NewPlan(state.NewTx("ap", rows), region.Entry{Origin: ap.origin, Seq: 9, Deps: crdt.Vector{}}, 0, state.HLC)
		if _, err := p.PlanWrite(&write); !errors.Is(err, c.want) || len(rows.Tags) > 1100 {
			t.Errorf("%d deleted tags, a newer one %t: got %v after %d tags, want %v", c.deleted, c.newer, err, len(rows.Tags), c.want)
		}
	}
}
