package node

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

// keeper measures the stores, de-registers peers that hold back too much, saves what is known of the peers, and cancels abandoned
// reservations.
type keeper struct {
	node    *Node
	growth  map[string]growth  // by store
	behind  map[string]backlog // by peer
	then    crdt.Vector        // what was applied here at the last measurement
	space   atomic.Pointer[space]
	applied atomic.Pointer[crdt.Vector] // by all registered peers, when they were last saved

	saved   []store.Peer    // as last saved
	local   *position.Local // what was committed here at that time
	savedAt time.Time

	clockOff bool   // as logged
	failed   bool   // in the last round
	differ   string // how topology.yaml differs from others', as logged
	found    string // the same in the last round: while a file changes everywhere, regions differ for a moment
}

// space is the result of a measurement.
type space struct {
	stores  []region.Space
	held    map[string]int64 // bytes kept for each peer
	written int64            // bytes of the database's write-ahead log
}

func newKeeper(n *Node) *keeper {
	k := &keeper{node: n, growth: map[string]growth{}, behind: map[string]backlog{}}
	k.space.Store(&space{})
	k.applied.Store(&crdt.Vector{})
	return k
}

// sweepEvery is the number of rounds between two measurements.
const sweepEvery = 10

func (k *keeper) run(ctx context.Context) error {
	if !k.node.waitOpen(ctx) {
		return nil
	}
	ticker := time.NewTicker(k.node.cfg.KeepEvery)
	defer ticker.Stop()
	for round := 0; ; round++ {
		k.logFailure(ctx, k.round(ctx, round%sweepEvery == 0))
		k.compareTopologies()
		k.logClock()
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// logFailure logs the first of consecutive failures, and their end.
func (k *keeper) logFailure(ctx context.Context, err error) {
	if err != nil && !k.failed && ctx.Err() == nil {
		k.node.cfg.Logger.Warn("could not measure the stores, save the peers' state or cancel reservations; retrying every second", "err", err)
	}
	if err == nil && k.failed {
		k.node.cfg.Logger.Info("stores are measured and peers are saved again")
	}
	k.failed = err != nil
}

// compareTopologies logs when reachable regions begin or cease to have another topology.yaml.
func (k *keeper) compareTopologies() {
	was, now := k.found, k.node.tracker.Look().Disagreement()
	k.found = now
	switch {
	case now == k.differ || now != was:
		return
	case now == "":
		k.node.cfg.Logger.Info("all reachable regions have the same topology.yaml again")
	default:
		k.node.cfg.Logger.Error("topology.yaml differs between regions; handles stay with their owners, and in a world of two nobody can claim one. "+
			"Give all regions the same file, and send SIGHUP to those that run with another", "why", now)
	}
	k.differ = now
}

// round continues after an error. While nothing is written anywhere, it saves only
// the times of report.complete.
func (k *keeper) round(ctx context.Context, sweep bool) error {
	errs := []error{k.saveCompleteness(ctx)}
	if sweep {
		errs = append(errs, k.measure(ctx))
	}
	applied := k.node.tracker.Look().AppliedByAll()
	if k.moved() {
		errs = append(errs, k.node.store.SavePeers(ctx, k.saved))
	}
	k.applied.Store(&applied) // also after an error: on a full disk, deletions make room
	if sweep {
		errs = append(errs, k.unreserve(ctx))
	}
	return errors.Join(errs...)
}

// deletable implements gc.Retention.Deletable. A peer is saved as de-registered before the logs that it needs are deleted.
func (k *keeper) deletable() (entries crdt.Vector, full bool) {
	var size, limit int64
	for _, store := range k.space.Load().stores {
		if store.Name == "outbox" || store.Name == "inbox" {
			size, limit = size+store.Size, store.Limit
		}
	}
	return *k.applied.Load(), size > limit
}

// saveCompleteness raises the times of report.complete, unless the database takes no writes.
func (k *keeper) saveCompleteness(ctx context.Context) error {
	view := k.node.tracker.Look()
	if view.Local().Full {
		return nil
	}
	return k.node.store.SaveCompleteness(ctx, view.Completeness())
}

// moved updates what is to be saved. It returns false if no log has grown and no peer has reported progress, except
// once a minute, and after a failure.
func (k *keeper) moved() bool {
	peers, local := k.peers(), k.node.tracker.Local()
	if !k.failed && local == k.local && slices.EqualFunc(peers, k.saved, samePosition) && time.Since(k.savedAt) < time.Minute {
		return false
	}
	k.saved, k.local, k.savedAt = peers, local, time.Now()
	return true
}

func (k *keeper) peers() (peers []store.Peer) {
	for _, p := range k.node.tracker.Look().Peers() {
		peers = append(peers, store.Peer{
			Region: p.Region, Registered: p.Registered, Reported: p.Reported, Head: p.Head, Stored: p.Stored, Applied: p.Applied,
		})
	}
	return peers
}

// samePosition reports whether a peer has reported nothing new since it was saved.
func samePosition(now, saved store.Peer) bool {
	return now.Region == saved.Region && now.Registered == saved.Registered && now.Head == saved.Head &&
		maps.Equal(now.Stored, saved.Stored) && maps.Equal(now.Applied, saved.Applied)
}

// unreserve gives up the reservations that are left behind. It waits for all peers: if this machine was restored, one of them may
// have the batch.
func (k *keeper) unreserve(ctx context.Context) error {
	view := k.node.tracker.Look()
	if ready, _ := k.node.tracker.Ready(); !ready || view.Local().Format < format.Atomic || !view.HearsRegistered() {
		return nil
	}
	return k.node.handles.Sweep(ctx)
}
