package residency

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
)

// trial is one world on its way through the stages.
type trial struct {
	*experiment.World
	*Finding
	clients *clients
	stage   string
	at      *Stage
}

// step is a fault, and what is done to have it.
type step struct {
	name string
	do   func(*trial, context.Context) error
}

func steps() []step {
	return []step{
		{"no fault", (*trial).calm},
		{"us and eu are cut off, and ap relays", (*trial).cut},
		{"eu is killed", (*trial).kill},
		{"ap joins with empty disks", (*trial).join},
		{"eu is restored from a copy", (*trial).restore},
		{"all are upgraded", (*trial).upgrade},
		{"the disk of eu is full", (*trial).fill},
		{"eu loses its disks", (*trial).destroy},
	}
}

// calm also writes keys that have no home, in each region: a stream has what its own region writes.
func (t *trial) calm(context.Context) error {
	t.clients.write(t.stage, shared, t.Topology.Names()...)
	return nil
}

func (t *trial) cut(ctx context.Context) error {
	fault, err := t.Chaos().Partition([]string{"us", home}, "refuse")
	return t.during(ctx, fault, err, func() error {
		_, err := t.Settle(ctx) // us gets the log of eu from ap
		return err
	})
}

func (t *trial) kill(ctx context.Context) error {
	fault, err := t.Chaos().Kill([]string{home})
	return t.during(ctx, fault, err, nil)
}

func (t *trial) join(ctx context.Context) error {
	for range 8 { // ap asks the peer that answers first, which may be us
		if err := t.joinOnce(ctx); err != nil || slices.Contains(t.Donors, home) {
			return err
		}
	}
	return nil
}

func (t *trial) joinOnce(ctx context.Context) error {
	fault, err := t.Chaos().Destroy([]string{"ap"})
	err = t.during(ctx, fault, err, nil, "ap", "router ap") // that one would send what its clients should not to eu
	if err != nil {
		return err
	}
	var status region.Status
	if err := t.Regions["ap"].Get("/status", &status); err != nil {
		return err
	}
	if status.Seed != nil && status.Seed.Last != nil {
		t.Donors = append(t.Donors, status.Seed.Last.Donor)
	}
	return nil
}

// destroy loses all that was pinned: no other region has it.
func (t *trial) destroy(ctx context.Context) error {
	fault, err := t.Chaos().Destroy([]string{home})
	t.clients.marks.lose(0)
	return t.during(ctx, fault, err, nil)
}

// restore loses what was written since the copy.
func (t *trial) restore(ctx context.Context) error {
	save, err := t.Chaos().Save([]string{home})
	if err != nil {
		return err
	}
	if err := save.Do(ctx); err != nil {
		return err
	}
	from := t.clients.marks.count()
	t.write()
	fault, err := t.Chaos().Restore([]string{home}, true)
	t.clients.marks.lose(from)
	return t.during(ctx, fault, err, nil)
}

// upgrade ends one region after the other, and starts it as another program, which is the same build.
func (t *trial) upgrade(ctx context.Context) error {
	for _, name := range t.Topology.Names() {
		program, err := t.Program(ctx, "region")
		if err != nil {
			return err
		}
		fault, err := t.Chaos().Swap([]string{name, program.Path})
		if err := t.during(ctx, fault, err, nil, name, "router "+name); err != nil {
			return err
		}
	}
	return nil
}

// fill is left out where the database has no small disk of its own, which takes root.
func (t *trial) fill(ctx context.Context) error {
	fault, err := t.Chaos().Fill([]string{home})
	if err == nil && fault.Inject(ctx) != nil {
		t.Say("no disk is full: that takes a mount, and so root")
		return nil
	}
	return t.during(ctx, fault, err, t.exhaust)
}

// exhaust writes until the home refuses it: Postgres has some room left in its log.
func (t *trial) exhaust() error {
	large := quoted(strings.Repeat("-", 60_000))
	for i := range 2000 {
		answer, err := t.Regions[home].Do(request.PutProfile(fmt.Sprint("large", i%10), large), nil)
		if err != nil || answer.Status == http.StatusServiceUnavailable {
			t.write()
			return nil
		}
	}
	return errors.New("eu writes on, though its disk is full")
}

// during writes while a fault lasts, but not to some, does something more, and ends the fault.
func (t *trial) during(ctx context.Context, fault chaos.Fault, err error, more func() error, without ...string) error {
	if err != nil {
		return err
	}
	if err := experiment.Break(ctx, fault); err != nil {
		return err
	}
	t.write(without...)
	if more != nil {
		if err := more(); err != nil {
			return err
		}
	}
	_, err = experiment.Mend(ctx, fault)
	return err
}

// write sends every route with pinned keys to all but some.
func (t *trial) write(without ...string) {
	var to []string
	for name := range t.clients.at {
		if !slices.Contains(without, name) {
			to = append(to, name)
		}
	}
	t.at.Taken += t.clients.write(t.stage, pinned, to...)
}

// pass goes through one stage, and searches after it.
func (t *trial) pass(ctx context.Context, s *findings, of step) error {
	begun, sent := time.Now(), t.clients.marks.count()
	t.begin(of.name)
	err := of.do(t, ctx)
	if err == nil {
		err = t.accepted(ctx)
	}
	if err == nil {
		t.write()
		_, err = t.Settle(ctx)
	}
	if err == nil {
		err = s.look(ctx)
	}
	if err == nil {
		err = t.miss(s.there)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", of.name, err)
	}
	took, sent := time.Since(begun), t.clients.marks.count()-sent
	t.at.Took, t.at.Sent, t.at.Times = t.at.Took+took, t.at.Sent+sent, t.at.Times+1
	t.Say("%s: %d marks, %.1f s", of.name, sent, took.Seconds())
	return nil
}

// begin makes a stage the present one, which it may have been before.
func (t *trial) begin(name string) {
	t.stage = name
	i := slices.IndexFunc(t.Stages, func(s *Stage) bool { return s.Name == name })
	if i < 0 {
		i, t.Stages = len(t.Stages), append(t.Stages, &Stage{Name: name})
	}
	t.at = t.Stages[i]
}

// accepted waits until the home takes pinned keys, by its router too.
func (t *trial) accepted(ctx context.Context) error {
	counter := routes()[1]
	return experiment.Until(ctx, time.Minute, 100*time.Millisecond, func() (bool, error) {
		for _, at := range []string{home, "router " + home} {
			if !t.clients.send(counter, Mark{Stage: t.stage, Route: counter.name, At: at, Kind: pinned}) {
				return false, nil
			}
		}
		return true, nil
	})
}
