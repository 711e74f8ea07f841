package router

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"

	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/internal/request"
	data "github.com/pangea-db/pangea/region"
)

// Pins returns the key prefixes that are pinned to a region. It combines topology.yaml with what the regions report, so
// that a stale file cannot leak pinned data to another region (I11).
func (r *Router) Pins() data.Pins { return *r.table.pinnedPrefixes.Load() }

// refreshPinnedPrefixes fetches the region's list of pinned key prefixes, if the list's digest has changed. The health
// check passes only after this has succeeded, so the router knows the data residency rules before it sends requests
// there.
func (p *healthChecker) refreshPinnedPrefixes(ctx context.Context, digest string) error {
	if p.pinnedPrefixesDigest != nil && *p.pinnedPrefixesDigest == digest {
		return nil
	}
	w := p.table
	var reported struct{ Pins data.Pins }
	if digest == w.topology.Pins.Digest() {
		reported.Pins = w.topology.Pins
	} else if digest != "" {
		ctx, cancel := dial.WithSoftTimeout(ctx, w.cfg.Timeout)
		defer cancel()
		resp, body, err := request.Request{Method: http.MethodGet, Path: "/world"}.Send(ctx, &p.client, "http://"+w.regions[p.regionIndex].addr)
		if err != nil {
			return err
		}
		if resp.StatusCode != http.StatusOK || json.Unmarshal(body, &reported) != nil {
			return fmt.Errorf("does not list its pins: /world responds with %d", resp.StatusCode)
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	p.pinnedPrefixesDigest, w.regions[p.regionIndex].pinnedPrefixes = new(reported.Pins.Digest()), reported.Pins
	w.mergePinnedPrefixes()
	return nil
}

// mergePinnedPrefixes recomputes which key prefixes are pinned to which region, from the regions' reports and
// topology.yaml. If reports disagree, the nearest region's report wins. A prefix that topology.yaml unpins stays pinned
// as long as the region that stores its keys still reports it.
func (w *regionTable) mergePinnedPrefixes() {
	var all data.Pins
	for _, r := range w.regions {
		upheld := maps.Clone(r.pinnedPrefixes)
		maps.DeleteFunc(upheld, func(prefix, home string) bool { return w.topology.PinsToRemove[prefix] == home && home != r.name })
		all = all.MergeKeepingHomes(upheld)
	}
	w.pinnedPrefixes.Store(new(all.MergeKeepingHomes(w.topology.Pins)))
}
