package writer_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// newBulkRig returns a rig, and whether its last commit that changed rows was bulk work.
func newBulkRig(t *testing.T, change func(*writer.Config)) (r *rig, isBulk *atomic.Bool) {
	r, isBulk = &rig{dsn: newDatabase(t)}, new(atomic.Bool)
	r.store, r.tracker, _ = r.open(t, r.dsn, nil)
	onCommit := func(changed *state.Rows) {
		if changed != nil && changed.Len() > 0 {
			isBulk.Store(changed.IsBulk)
		}
	}
	config := writer.Config{Region: "us", OnCommit: onCommit}
	change(&config)
	r.writer = writer.New(config, writer.Postgres{Store: r.store}, r.tracker)
	r.run(t, r.writer)
	return r, isBulk
}

// The entries of a backlog, and those of older builds, have no hint that they belong to an import.
func TestMerge_OfManyRowsIsBulkWork(t *testing.T) {
	t.Parallel()
	for rows, want := range map[int]bool{10: false, 128: true} {
		r, isBulk := newBulkRig(t, func(*writer.Config) {})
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
		r, isBulk := newBulkRig(t, slowly)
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

// Entries that wait for another log may be kept only in the inbox, which stores no hints.
func TestMerge_FromTheInboxKeepsTheBulkHint(t *testing.T) {
	t.Parallel()
	for _, want := range []bool{false, true} {
		r, isBulk := newBulkRig(t, func(c *writer.Config) { c.MaxUnappliedBytesPerLog = 1 })
		importer, other := newRemote("eu"), newRemote("ap")
		for range 2 {
			importer.entry(crdt.Vector{ap: 1}).IsBulk = want
		}
		deliver(t, r.writer, importer.log...)
		deliver(t, r.writer, other.entry(nil))
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if applied := r.tracker.Local().Applied; applied[eu] < 2 {
				return fmt.Sprint("the applied entries are ", applied)
			}
			return ""
		})
		if isBulk.Load() != want {
			t.Errorf("the merge has IsBulk = %t, want %t", !want, want)
		}
	}
}
