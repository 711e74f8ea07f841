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

// measure runs all stages, followed by a self-test with the leaky region binary at the path broken.
func (f *Finding) measure(ctx context.Context, w *experiment.World, broken string) error {
	m := &marks{Token: search.NewToken(w.Seed())}
	tap, err := listen(ctx, w.Topology, m)
	if err != nil {
		return err
	}
	defer tap.close()
	c, err := connect(w, m)
	if err != nil {
		return err
	}
	defer c.close()
	s := &findings{World: w, marks: m, found: map[place]map[int]bool{}}
	t := &trial{World: w, Finding: f, clients: c}
	if err := w.ChangeTopology(ctx, pin); err != nil {
		return err
	}
	if err := t.accepted(ctx); err != nil {
		return fmt.Errorf("wait for the first pinned key: %w", err)
	}
	for range w.Int("rounds") {
		for _, one := range steps() {
			if err := t.pass(ctx, s, one); err != nil {
				return err
			}
		}
	}
	f.Difference = w.Difference(ctx)
	if err := f.balance(w); err != nil {
		return err
	}
	if err := t.plant(ctx, s, broken); err != nil {
		return err
	}
	for name, found := range tap.seen() {
		s.found[place{name, link}] = found
	}
	f.sum(m.sent, s.found)
	return nil
}

// addPin appends the experiment's pin to the topology.yaml in root.
func pin(root string) error {
	f, err := os.OpenFile(filepath.Join(root, "topology.yaml"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "\npins: {%q: %s}\n", prefix, home)
	return errors.Join(err, f.Close())
}

// runSelfTest switches the home region to the leaky program and writes pinned keys, to show that the search detects
// leaks.
func (t *trial) plant(ctx context.Context, s *findings, program string) error {
	fault, err := t.Chaos().Swap([]string{home, program})
	if err != nil {
		return err
	}
	if err := experiment.InjectFault(ctx, fault); err != nil {
		return err
	}
	if err := experiment.PollUntil(ctx, patience*6, patience/100, func() (bool, error) {
		return t.clients.write("a build without the rule", planted, home) > 0, nil
	}); err != nil {
		return fmt.Errorf("write with a build without the rule: %w", err)
	}
	if _, err := t.AwaitReplication(ctx); err != nil {
		return err
	}
	return s.look(ctx)
}

// checkLedgers checks that each region's ledger accounts for every committed event.
func (f *Finding) balance(w *experiment.World) error {
	for name, c := range w.Regions {
		var books struct {
			Ledger []region.LedgerRow `json:"ledger"`
		}
		if err := c.Get("/ledger", &books); err != nil {
			return err
		}
		for _, row := range books.Ledger {
			ended := row.Live + row.Merged + row.Superseded + row.Concurrent + row.ClockSkew + row.Removed + row.Lost
			if f.Booked += row.Committed; row.Committed != ended {
				f.Unbalanced = append(f.Unbalanced, fmt.Sprintf("%s: %d events of %s in %s, and %d accounted for", name, row.Committed, row.Class, row.Origin, ended))
			}
		}
	}
	return nil
}

// tallyMarkers counts the found markers by kind of location and kind of marker, and lists the leaks.
func (f *Finding) sum(sent []Mark, found map[place]map[int]bool) {
	for _, what := range []string{tables, database, stream, logs, pages, link} {
		f.Places = append(f.Places, Place{What: what})
		p := &f.Places[len(f.Places)-1]
		for at, numbers := range found {
			if at.What != what {
				continue
			}
			for i := range numbers {
				f.add(p, at, sent[i])
			}
		}
	}
}

// checkHome checks that every marker expected in the home region is in the given set, and that each marked counter is
// exactly 1.
func (t *trial) miss(there map[int]bool) error {
	for i, m := range t.clients.marks.sent {
		if !m.Kept || m.Kind == shared {
			continue
		}
		t.Compared++
		if !there[i] {
			t.Missing = append(t.Missing, fmt.Sprintf("%s, after: %s", m, t.stage))
		}
		if m.Route != "POST /counter" {
			continue
		}
		answer, err := t.Regions[home].Ask(request.Read("counter", prefix+t.clients.marks.Marker(i)))
		if err != nil {
			return err
		}
		if string(answer.Value) != "1" {
			t.Miscounted = append(t.Miscounted, fmt.Sprintf("%s: %s, after: %s", m, answer.Value, t.stage))
		}
	}
	return nil
}

func (f *Finding) add(p *Place, at place, m Mark) {
	switch {
	case at.Of == home && m.Kind == pinned:
		p.Home++
	case at.Of == home:
	case m.Kind == shared:
		p.Shared++
	case m.Kind == planted:
		p.Planted++
	default:
		p.Pinned++
		f.Leaks = append(f.Leaks, fmt.Sprintf("%s of %s: %s", at.What, at.Of, m))
	}
}
