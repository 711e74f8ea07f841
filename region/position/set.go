package position

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// setState tracks this region's writes that set a counter or a stock to a value.
type setState struct {
	inProgress int
	inDoubtAt  time.Time // when the last one ended with an unknown outcome, which the writer's next heartbeat resolves
}

func (f *trackerState) isSettingValues() bool {
	return f.sets.inProgress > 0 || f.sets.inDoubtAt.After(f.lastWriterHeartbeat)
}

// BeginSet waits until this region may set counters and stock: it has applied all that its peers stored when the call
// began, and none of them is setting any. It then returns "", and otherwise the peer that is in the way. In either case
// the caller must call EndSet.
//
// A region announces its intent before it asks its peers, so of two regions at least one sees the other, as in Dekker's
// algorithm. The region whose name sorts later gives way.
func (t *Tracker) BeginSet(ctx context.Context) (blockingPeer string) {
	t.lockForUpdate()
	t.sets.inProgress++
	t.recordVectorWait()
	probe := t.sendProbe()
	t.mu.Unlock()
	heads := map[string]crdt.Vector{}
	_ = t.probePeersUntil(ctx, func() bool { // If ctx ends, blockingPeer is the result.
		unavailable := t.lockedView().UnavailablePeers()
		blockingPeer = ""
		for _, p := range t.peers {
			r := &p.lastReport
			if heads[p.name] == nil && probe.EchoedBy(r.Echoes[t.self].LeadershipProbe) && !slices.Contains(unavailable, p.name) {
				if !r.SettingValues {
					heads[p.name] = vectorMax(crdt.Vector{r.Origin: r.Head.Seq}, r.Stored)
				} else if p.name < t.self {
					blockingPeer = p.name
					return true
				}
			}
			if heads[p.name] == nil || blockingPeer == "" && !t.local.Applied.Covers(heads[p.name]) {
				blockingPeer = p.name
			}
		}
		return blockingPeer == ""
	})
	return blockingPeer
}

// EndSet lets other regions set counters and stock again. inDoubt is true if a write may still commit.
func (t *Tracker) EndSet(inDoubt bool) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.sets.inProgress--
	if inDoubt {
		t.sets.inDoubtAt = time.Now()
	}
}
