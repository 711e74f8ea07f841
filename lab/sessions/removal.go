package sessions

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
)

// tagRemoval is a tag that firstWriteRegion adds, and that dependentWriteRegion removes after seeing it.
type tagRemoval struct {
	numberedWrite
	acknowledged     bool // both the add and the removal were acknowledged
	arrivedBeforeAdd bool // the observer stored the removal before the add
}

func newTagAddition(seed uint64, i int) numberedWrite {
	return numberedWrite{workload.Tags, fmt.Sprintf("causal-%d-gone-%d", seed, i), 1}
}

func (p regionClients) addThenRemoveTag(ctx context.Context, i numberedWrite) tagRemoval {
	r := tagRemoval{numberedWrite: i}
	added, err := p.cause.Call(i.writeRequest())
	if err != nil || !i.awaitVisible(ctx, p.effect) {
		return r
	}
	removed, err := p.effect.Call(request.RemoveTag(i.key, payloadOfWrite(i.number).UniqueValue))
	if err == nil {
		r.acknowledged, r.arrivedBeforeAdd = true, p.observerReceivesInOrder(ctx, logPositionOfWrite(removed, dependentWriteRegion), logPositionOfWrite(added, firstWriteRegion))
	}
	return r
}

// logPositionOfWrite returns the position of a write in the log of the region that accepted it, taken from the version
// vector in the write's response.
func logPositionOfWrite(a request.Response, region string) crdt.Vector {
	v, _ := crdt.ParseVector(a.Vector) // a region's response always has a valid vector
	return meter.FilterByRegion(v, region)
}

// observerReceivesInOrder reports whether the observer region stores the two log positions in the given order.
func (p regionClients) observerReceivesInOrder(ctx context.Context, earlier, later crdt.Vector) (inOrder bool) {
	err := experiment.PollUntil(ctx, visibilityTimeout, pollInterval, func() (bool, error) {
		stored, err := meter.StoredVector(p.observer)
		has, hasOther := stored.Covers(earlier), stored.Covers(later)
		inOrder = has && !hasOther
		return has || hasOther, err
	})
	return err == nil && inOrder
}

// countResurrections counts the removed tags, and how many of them some region still shows.
func (f *CausalityResults) countResurrections(p regionClients, removals []tagRemoval) error {
	for _, r := range removals {
		if r.arrivedBeforeAdd {
			f.RemovalsBeforeAdd++
		}
		if !r.acknowledged {
			continue
		}
		f.TagsRemoved++
		back, err := p.anyRegionShowsTag(r.numberedWrite)
		if err != nil {
			return err
		}
		if back {
			f.TagsResurrected++
		}
	}
	return nil
}

func (p regionClients) anyRegionShowsTag(i numberedWrite) (bool, error) {
	for _, at := range []*client.Client{p.cause, p.effect, p.observer} {
		if a, err := at.Call(i.readRequest()); len(a.Tags) > 0 || err != nil {
			return err == nil, err
		}
	}
	return false, nil
}

// detectsReaddedTag is a self-test. It adds a removed tag again, and reports whether anyRegionShowsTag finds the tag.
func (p regionClients) detectsReaddedTag(removals []tagRemoval) bool {
	for _, r := range removals {
		if r.acknowledged && r.send(p.cause) {
			back, err := p.anyRegionShowsTag(r.numberedWrite)
			return err == nil && back
		}
	}
	return false
}
