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

// removal is a tag that causeRegion adds, and that effectRegion removes after seeing it.
type removal struct {
	item
	acknowledged bool // both the add and the removal were acknowledged
	early        bool // the observer stored the removal before the add
}

func removalAt(seed uint64, i int) item {
	return item{workload.Tags, fmt.Sprintf("causal-%d-gone-%d", seed, i), 1}
}

func (p places) remove(ctx context.Context, i item) removal {
	r := removal{item: i}
	added, err := p.first.Ask(i.write())
	if err != nil || !i.arrives(ctx, p.second) {
		return r
	}
	removed, err := p.second.Ask(request.RemoveTag(i.key, mark(i.n).Token))
	if err == nil {
		r.acknowledged, r.early = true, p.hearsFirst(ctx, own(removed, second), own(added, first))
	}
	return r
}

// writePosition returns the position of a write in the region's own log, taken from the write's response a.
func own(a request.Answer, region string) crdt.Vector {
	v, _ := crdt.ParseVector(a.Vector) // a region's response always has a valid vector
	return meter.Own(v, region)
}

// storesFirst polls until the observer region has stored either of two log positions, and reports whether it had stored
// only the first.
func (p places) hearsFirst(ctx context.Context, one, other crdt.Vector) (first bool) {
	err := experiment.PollUntil(ctx, within, look, func() (bool, error) {
		stored, err := meter.Stored(p.third)
		has, hasOther := stored.Covers(one), stored.Covers(other)
		first = has && !hasOther
		return has || hasOther, err
	})
	return err == nil && first
}

// countResurrections counts the removed tags, and how many of them some region still shows.
func (f *Finding) check(p places, removals []removal) error {
	for _, r := range removals {
		if r.early {
			f.Early++
		}
		if !r.acknowledged {
			continue
		}
		f.Removed++
		back, err := p.anyShows(r.item)
		if err != nil {
			return err
		}
		if back {
			f.Resurrected++
		}
	}
	return nil
}

func (p places) anyShows(i item) (bool, error) {
	for _, at := range []*client.Client{p.first, p.second, p.third} {
		if a, err := at.Ask(i.read()); len(a.Tags) > 0 || err != nil {
			return err == nil, err
		}
	}
	return false, nil
}

// detectsResurrection is a self-test. It adds a removed tag again, and reports whether anyShows finds the tag.
func (p places) plantAgain(removals []removal) bool {
	for _, r := range removals {
		if r.acknowledged && r.put(p.first) {
			back, err := p.anyShows(r.item)
			return err == nil && back
		}
	}
	return false
}
