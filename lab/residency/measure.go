package residency

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/search"
	"github.com/pangea-db/pangea/region"
)

// measure searches for leaks after each fault. It then runs a deliberately leaky binary to show that the search works.
func (f *Results) measure(ctx context.Context, w *experiment.World, leakyBinaryPath string) error {
	m := &markerRegistry{MarkerPrefix: search.NewMarkerPrefix(w.Seed())}
	tap, err := startTap(ctx, w.Topology, m)
	if err != nil {
		return err
	}
	defer tap.close()
	c, err := connect(w, m)
	if err != nil {
		return err
	}
	defer c.close()
	s := &searcher{World: w, markers: m, markersByLocation: map[searchLocation]map[int]bool{}}
	t := &experimentRun{World: w, Results: f, clients: c}
	if err := w.ChangeTopology(ctx, addPinToTopology); err != nil {
		return err
	}
	if err := t.awaitPinnedWrites(ctx); err != nil {
		return fmt.Errorf("wait for the first pinned key: %w", err)
	}
	for range w.Int("rounds") {
		for _, one := range faultStages() {
			if err := t.runStage(ctx, s, one); err != nil {
				return err
			}
		}
	}
	f.StateDifference = w.StateDifference(ctx)
	if err := f.checkLedgers(w); err != nil {
		return err
	}
	if err := t.checkLeakIsDetected(ctx, s, leakyBinaryPath); err != nil {
		return err
	}
	for name, found := range tap.markersByLink() {
		s.markersByLocation[searchLocation{name, inLinkTraffic}] = found
	}
	f.tallyMarkers(m.sent, s.markersByLocation)
	return nil
}

// addPinToTopology appends a rule to the topology.yaml in root that pins the experiment's key prefix to the home region.
func addPinToTopology(root string) error {
	f, err := os.OpenFile(filepath.Join(root, "topology.yaml"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "\npins: {%q: %s}\n", pinnedKeyPrefix, homeRegion)
	return errors.Join(err, f.Close())
}

// checkLeakIsDetected switches the home region to a build that leaks pinned keys, writes some, and searches for them.
func (t *experimentRun) checkLeakIsDetected(ctx context.Context, s *searcher, leakyBinaryPath string) error {
	fault, err := t.Chaos().SwapBuild([]string{homeRegion, leakyBinaryPath})
	if err != nil {
		return err
	}
	if err := experiment.InjectFault(ctx, fault); err != nil {
		return err
	}
	if err := experiment.PollUntil(ctx, requestTimeout*6, requestTimeout/100, func() (bool, error) {
		return t.clients.sendAllRequests("a build without the rule", markerLeakedOnPurpose, homeRegion) > 0, nil
	}); err != nil {
		return fmt.Errorf("write with a build without the rule: %w", err)
	}
	if _, err := t.AwaitReplication(ctx); err != nil {
		return err
	}
	return s.searchAll(ctx)
}

// checkLedgers checks that each region accounts for every committed write, for example as live or superseded.
func (f *Results) checkLedgers(w *experiment.World) error {
	for name, c := range w.Regions {
		var ledger struct {
			Ledger []region.LedgerRow `json:"ledger"`
		}
		if err := c.Get("/ledger", &ledger); err != nil {
			return err
		}
		for _, row := range ledger.Ledger {
			ended := row.Live + row.Merged + row.Superseded + row.Concurrent + row.ClockSkew + row.Removed + row.Lost
			if f.CommittedEventCount += row.Committed; row.Committed != ended {
				f.UnbalancedLedgerRows = append(f.UnbalancedLedgerRows, fmt.Sprintf("%s: %d events of %s in %s, and %d accounted for", name, row.Committed, row.Class, row.Origin, ended))
			}
		}
	}
	return nil
}

// tallyMarkers counts the found markers by kind of location and kind of marker, and lists the leaks.
func (f *Results) tallyMarkers(sent []Marker, found map[searchLocation]map[int]bool) {
	for _, what := range []string{inTables, inPostgresFiles, inStreamFiles, inProcessLogs, inStatusPages, inLinkTraffic} {
		f.Locations = append(f.Locations, MarkerCounts{LocationKind: what})
		p := &f.Locations[len(f.Locations)-1]
		for at, numbers := range found {
			if at.Kind != what {
				continue
			}
			for i := range numbers {
				f.countFoundMarker(p, at, sent[i])
			}
		}
	}
}

// checkHomeRegionData checks that the home region has every acknowledged write to a pinned key. Each test counter was
// incremented once, so it must read exactly 1.
func (t *experimentRun) checkHomeRegionData(foundMarkers map[int]bool) error {
	for i, m := range t.clients.markers.sent {
		if !m.ExpectedInHomeRegion || m.Kind == markerReplicated {
			continue
		}
		t.ExpectedMarkerCount++
		if !foundMarkers[i] {
			t.MissingMarkers = append(t.MissingMarkers, fmt.Sprintf("%s, after: %s", m, t.stageName))
		}
		if m.RequestName != "POST /counter" {
			continue
		}
		response, err := t.Regions[homeRegion].Call(request.Read("counter", pinnedKeyPrefix+t.clients.markers.Marker(i)))
		if err != nil {
			return err
		}
		if string(response.Value) != "1" {
			t.CountersWithWrongValue = append(t.CountersWithWrongValue, fmt.Sprintf("%s: %s, after: %s", m, response.Value, t.stageName))
		}
	}
	return nil
}

func (f *Results) countFoundMarker(p *MarkerCounts, at searchLocation, m Marker) {
	switch {
	case at.RegionOrLink == homeRegion && m.Kind == markerPinned:
		p.PinnedFoundAtHome++
	case at.RegionOrLink == homeRegion:
	case m.Kind == markerReplicated:
		p.UnpinnedFoundOutsideHome++
	case m.Kind == markerLeakedOnPurpose:
		p.LeakedOnPurpose++
	default:
		p.PinnedFoundOutsideHome++
		f.Leaks = append(f.Leaks, fmt.Sprintf("%s of %s: %s", at.Kind, at.RegionOrLink, m))
	}
}
