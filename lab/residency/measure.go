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

// measure runs all fault stages, and then a self-test of the leak search. The argument broken is the path of the
// deliberately leaking region binary for that self-test.
func (f *Finding) measure(ctx context.Context, w *experiment.World, broken string) error {
	m := &markerRegistry{Token: search.NewToken(w.Seed())}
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
	s := &searcher{World: w, markers: m, found: map[location]map[int]bool{}}
	t := &trial{World: w, Finding: f, clients: c}
	if err := w.ChangeTopology(ctx, addPin); err != nil {
		return err
	}
	if err := t.awaitPinnedWrites(ctx); err != nil {
		return fmt.Errorf("wait for the first pinned key: %w", err)
	}
	for range w.Int("rounds") {
		for _, one := range steps() {
			if err := t.runStage(ctx, s, one); err != nil {
				return err
			}
		}
	}
	f.Difference = w.StateDifference(ctx)
	if err := f.checkLedgers(w); err != nil {
		return err
	}
	if err := t.runSelfTest(ctx, s, broken); err != nil {
		return err
	}
	for name, found := range tap.markersByLink() {
		s.found[location{name, link}] = found
	}
	f.tallyMarkers(m.sent, s.found)
	return nil
}

// addPin appends a rule to the topology.yaml in root that pins the experiment's key prefix to the home region.
func addPin(root string) error {
	f, err := os.OpenFile(filepath.Join(root, "topology.yaml"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "\npins: {%q: %s}\n", prefix, home)
	return errors.Join(err, f.Close())
}

// runSelfTest shows that the search detects leaks. It switches the home region to program, a build that wrongly
// replicates pinned keys, and then writes such keys and searches for them.
func (t *trial) runSelfTest(ctx context.Context, s *searcher, program string) error {
	fault, err := t.Chaos().SwapBuild([]string{home, program})
	if err != nil {
		return err
	}
	if err := experiment.InjectFault(ctx, fault); err != nil {
		return err
	}
	if err := experiment.PollUntil(ctx, requestTimeout*6, requestTimeout/100, func() (bool, error) {
		return t.clients.write("a build without the rule", leakedOnPurpose, home) > 0, nil
	}); err != nil {
		return fmt.Errorf("write with a build without the rule: %w", err)
	}
	if _, err := t.AwaitReplication(ctx); err != nil {
		return err
	}
	return s.searchAll(ctx)
}

// checkLedgers checks that each region's write accounting (its ledger) balances: every committed event must be counted
// under one fate, such as live, superseded or removed.
func (f *Finding) checkLedgers(w *experiment.World) error {
	for name, c := range w.Regions {
		var ledger struct {
			Ledger []region.LedgerRow `json:"ledger"`
		}
		if err := c.Get("/ledger", &ledger); err != nil {
			return err
		}
		for _, row := range ledger.Ledger {
			ended := row.Live + row.Merged + row.Superseded + row.Concurrent + row.ClockSkew + row.Removed + row.Lost
			if f.LedgerEvents += row.Committed; row.Committed != ended {
				f.Unbalanced = append(f.Unbalanced, fmt.Sprintf("%s: %d events of %s in %s, and %d accounted for", name, row.Committed, row.Class, row.Origin, ended))
			}
		}
	}
	return nil
}

// tallyMarkers counts the found markers by kind of location and kind of marker, and lists the leaks.
func (f *Finding) tallyMarkers(sent []Marker, found map[location]map[int]bool) {
	for _, what := range []string{tables, database, stream, logs, pages, link} {
		f.Locations = append(f.Locations, LocationCounts{Kind: what})
		p := &f.Locations[len(f.Locations)-1]
		for at, numbers := range found {
			if at.Kind != what {
				continue
			}
			for i := range numbers {
				f.add(p, at, sent[i])
			}
		}
	}
}

// checkHome checks that the region to which the keys are pinned has kept all acknowledged writes. The argument is the
// set of marker numbers found in its tables. Each test counter was incremented once, so it must also read exactly 1.
func (t *trial) checkHome(there map[int]bool) error {
	for i, m := range t.clients.markers.sent {
		if !m.ExpectedAtHome || m.Kind == replicated {
			continue
		}
		t.Compared++
		if !there[i] {
			t.Missing = append(t.Missing, fmt.Sprintf("%s, after: %s", m, t.stage))
		}
		if m.Route != "POST /counter" {
			continue
		}
		response, err := t.Regions[home].Call(request.Read("counter", prefix+t.clients.markers.Marker(i)))
		if err != nil {
			return err
		}
		if string(response.Value) != "1" {
			t.Miscounted = append(t.Miscounted, fmt.Sprintf("%s: %s, after: %s", m, response.Value, t.stage))
		}
	}
	return nil
}

func (f *Finding) add(p *LocationCounts, at location, m Marker) {
	switch {
	case at.Owner == home && m.Kind == pinned:
		p.PinnedAtHome++
	case at.Owner == home:
	case m.Kind == replicated:
		p.Replicated++
	case m.Kind == leakedOnPurpose:
		p.LeakedOnPurpose++
	default:
		p.PinnedElsewhere++
		f.Leaks = append(f.Leaks, fmt.Sprintf("%s of %s: %s", at.Kind, at.Owner, m))
	}
}
