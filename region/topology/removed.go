package topology

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"
)

// dropRemovedRegions deletes the regions marked as removed, and their settings, from t. Such regions remain in the file
// so that the others keep their default ports. Their handle shards go to the next region.
func (t *Topology) dropRemovedRegions() error {
	all := t.Regions
	t.Regions = slices.DeleteFunc(slices.Clone(all), func(r Region) bool { return r.Removed })
	if len(t.Regions) == 0 {
		return errors.New("regions: all are removed: one has to stay")
	}
	for i, r := range all {
		if !r.Removed {
			continue
		}
		names := func(key, separator string) bool { return slices.Contains(strings.Split(key, separator), r.Name) }
		maps.DeleteFunc(t.RTT, func(pair string, _ time.Duration) bool { return names(pair, "-") })
		maps.DeleteFunc(t.Links.Listeners, func(link, _ string) bool { return names(link, "_") })
		delete(t.Clock.Skew, r.Name)
		delete(t.NATS.URL, r.Name)
		delete(t.NATS.Credentials, r.Name)
		t.Handles.reassignShards(r.Name, nextRemainingRegion(all, i))
	}
	return nil
}

// nextRemainingRegion returns the first region after all[i] that is not removed, wrapping around at the end.
// At least one region must remain.
func nextRemainingRegion(all []Region, i int) string {
	rotated := slices.Concat(all[i:], all[:i])
	return rotated[slices.IndexFunc(rotated, func(r Region) bool { return !r.Removed })].Name
}

func (h *HandleSharding) reassignShards(from, to string) {
	ranges, ok := h.ShardsByHome[from]
	if !ok {
		return
	}
	delete(h.ShardsByHome, from)
	if has := h.ShardsByHome[to]; has != "" {
		ranges = has + "," + ranges
	}
	h.ShardsByHome[to] = ranges
}
