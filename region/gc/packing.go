package gc

import (
	"cmp"
	"context"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// packingJob has the store rewrite the prefs records that it had before it began to pack them.
type packingJob struct {
	txRunner
	isDone bool
}

func (j *packingJob) step(ctx context.Context) (Progress, error) {
	if j.isDone {
		return Progress{}, nil
	}
	next, err := j.Store.NextToPack(ctx, j.rowLimit)
	if err != nil {
		return Progress{}, err
	}
	if !next.IsEnabled {
		return Progress{WaitsFor: cmp.Or(j.describeOlderPeers(), next.Obstacle)}, nil
	}
	if err := j.pack(ctx, next); err != nil {
		return Progress{}, err
	}
	if next.LastKey == "" {
		j.isDone = true
		return Progress{}, nil
	}
	// The backlog has no age, because hours of packing are no reason for an alert.
	return j.progressWithMoreSteps(Progress{OldestGarbageAt: time.Now()}, next.RowsLeft), nil
}

func (j *packingJob) describeOlderPeers() string {
	if peers := j.Tracker.View().PeersThatMayNotPack(); len(peers) > 0 {
		return DescribeRegions(peers) + " to run release 0.5 or later"
	}
	return ""
}

func (j *packingJob) pack(ctx context.Context, next store.PackingStep) error {
	rows := state.NewRows()
	rows.RewritesPrefs = true
	for _, key := range next.Keys {
		rows.AddLifecycleRead(region.Ref{Class: region.Prefs, Key: key})
	}
	if err := j.transact(ctx, rows, func(*state.Tx) (crdt.Stamp, int) { return 0, next.Rows }); err != nil {
		return err
	}
	return j.Store.FinishPackingStep(ctx, next)
}
