package gc

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// releasedHandleJob deletes the tombstones of released handles (unique names) once every region has applied the
// release. Older builds need these tombstones, so the job waits until the database uses format.Erasure or later.
type releasedHandleJob struct {
	txRunner
	lastScanned string // the last handle that the current round has scanned
	backlog     int    // the number of rows that the round could not delete
}

// step processes the next page of released handles. Nothing can be deleted while a peer is unreachable, so the round
// then ends after one page.
func (j *releasedHandleJob) step(ctx context.Context) (Progress, error) {
	if j.Tracker.Local().NewestAppliedFormat < format.Erasure {
		return Progress{}, nil
	}
	page, err := j.Store.ReleasedHandles(ctx, j.lastScanned, j.rowLimit)
	if err != nil {
		return Progress{}, err
	}
	view := j.Tracker.View()
	if len(page) == 0 || !view.AllPeersReporting() {
		p := Progress{Backlog: j.backlog + len(page)}
		if j.lastScanned, j.backlog = "", 0; p.Backlog > 0 {
			p.WaitsFor = DescribeUnreachablePeers(view)
		}
		return p, nil
	}
	stable := view.StableVector()
	due := slices.DeleteFunc(slices.Clone(page), func(p store.LifecycleRow) bool { return stable[p.Origin] < p.Seq })
	j.lastScanned, j.backlog = page[len(page)-1].Key, j.backlog+len(page)-len(due)
	err = j.dropTombstones(ctx, due)
	return j.progressWithMoreSteps(Progress{Backlog: j.backlog}, len(due)), err
}

func (j *releasedHandleJob) dropTombstones(ctx context.Context, due []store.LifecycleRow) error {
	rows := state.NewRows()
	for _, p := range due {
		rows.AddWriteReads(&region.Write{Op: region.ReleaseHandle, Key: p.Key})
	}
	return j.transact(ctx, rows, func(tx *state.Tx) (floor crdt.Stamp, changes int) {
		for _, p := range due {
			tx.CollectReleasedHandle(p.Key, p.Meta)
		}
		return 0, len(due)
	})
}
