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

// refreshPinnedPrefixes fetches the region's data residency rules if their digest has changed. It is part of the health
// check, so a region gets no requests before the router knows its rules.
func (p *healthChecker) refreshPinnedPrefixes(ctx context.Context, digest string) error {
	if p.pinnedPrefixesDigest != nil && *p.pinnedPrefixesDigest == digest {
		return nil
	}
	w := p.table
	var reported struct{ Pins data.Pins }
	if digest == w.topology.Pins.Digest() {
		reported.Pins = w.topology.Pins
	} else if digest != "" {
		ctx, cancel := dial.WithLoadTolerantTimeout(ctx, w.cfg.Timeout)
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

// mergePinnedPrefixes combines the data residency rules from topology.yaml and from all regions. If regions disagree,
// the nearest wins. A rule removed from topology.yaml remains while the region that stores its keys reports it.
func (w *regionTable) mergePinnedPrefixes() {
	var all data.Pins
	for _, r := range w.regions {
		upheld := maps.Clone(r.pinnedPrefixes)
		maps.DeleteFunc(upheld, func(prefix, home string) bool { return w.topology.PinsToRemove[prefix] == home && home != r.name })
		all = all.MergeWithoutMovingKeys(upheld)
	}
	w.pinnedPrefixes.Store(new(all.MergeWithoutMovingKeys(w.topology.Pins)))
}
