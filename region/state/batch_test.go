package state_test

import (
	"errors"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// The writer plans a batch twice, and all other writes wait for that.
func TestAtomic_DoesNotCopyATextThatItEditsOnce(t *testing.T) {
	const runs = 2000
	edit := region.Write{Op: region.SpliceText, Key: "t", Value: "x"}
	batch := region.Write{Op: region.AtomicBatch, BatchWrites: []region.Write{edit, {Op: region.DeleteRecord, RecordClass: region.Text, Key: "u"}, {Op: region.PutProfile, Key: "p", MustExist: true}}}
	rows := state.NewRows()
	rows.AddWriteReads(&batch)
	rows.Text["t"], rows.Text["u"] = text.New(nil), text.New(nil)
	log := crdt.Origin{Region: "us", Epoch: 1}
	plan := state.NewPlan(state.NewTx("us", rows), region.Entry{Origin: log, Seq: 1, Deps: crdt.Vector{log: 0}, FirstOrdinal: 1, CommittedAt: time.Now()}, 0, state.HLC)
	for i := range runs + 1 {
		if i == runs {
			edit.Key = "u"
		}
		if _, err := plan.PlanWrite(&edit); err != nil {
			t.Fatal(err)
		}
	}
	allocations := testing.AllocsPerRun(1, func() {
		if _, err := plan.PlanWrite(&batch); !errors.Is(err, region.ErrNotFound) {
			t.Errorf("got %v, want the last line refused", err)
		}
	})
	if allocations > runs/4 || rows.Text["t"].Len() != runs || rows.Text["u"].Len() != 1 || len(plan.Entry.Events) != runs+1 {
		t.Errorf("%.0f allocations; the texts have %d and %d characters, the entry %d events", allocations, rows.Text["t"].Len(), rows.Text["u"].Len(), len(plan.Entry.Events))
	}
}
