package writer_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/writer"
)

// newBulkRig returns a rig, and whether its last commit that changed rows was bulk work.
func newBulkRig(t *testing.T, mergeInterval time.Duration) (r *rig, isBulk *atomic.Bool) {
	r, isBulk = &rig{dsn: newDatabase(t)}, new(atomic.Bool)
	r.store, r.tracker, _ = r.open(t, r.dsn, nil)
	onCommit := func(changed *state.Rows) {
		if changed != nil && changed.Len() > 0 {
			isBulk.Store(changed.IsBulk)
		}
	}
	r.writer = writer.New(writer.Config{Region: "us", OnCommit: onCommit, MinMergeInterval: mergeInterval}, writer.Postgres{Store: r.store}, r.tracker)
	r.run(t, r.writer)
	return r, isBulk
}

// The entries of a backlog, and those of older builds, have no hint that they belong to an import.
func TestMerge_OfManyRowsIsBulkWork(t *testing.T) {
	t.Parallel()
	for rows, want := range map[int]bool{10: false, 128: true} {
		r, isBulk := newBulkRig(t, 0)
		peer := newRemote("eu")
		peer.backlog(rows, rows)
		if deliver(t, r.writer, peer.log...); isBulk.Load() != want {
			t.Errorf("a merge of %d rows has IsBulk = %t", rows, !want)
		}
	}
}

// A small entry of a peer's import shares the transaction of a local write.
func TestMerge_BesideAWriteKeepsTheBulkHint(t *testing.T) {
	t.Parallel()
	for _, want := range []bool{false, true} {
		r, isBulk := newBulkRig(t, 5*time.Second)
		peer := newRemote("eu")
		r.write(t)
		deliver(t, r.writer, peer.entry(nil)) // The next merge waits for a local write.
		e := peer.entry(nil)
		e.IsBulk = want
		delivered := r.writer.QueueDelivery(t.Context(), e)
		r.write(t)
		if fatal(t, <-delivered); isBulk.Load() != want {
			t.Errorf("the transaction has IsBulk = %t, want %t", !want, want)
		}
	}
}
