package experiment

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/local/running"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/local/verify"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// World is one that is measured: a fresh one, or with -running what runs.
type World struct {
	*Lab
	Topology  *topology.Topology
	Parts     running.Processes         // to be killed, and to be measured
	Regions   map[string]*client.Client // each asked itself, with no router and no link between
	Databases Databases                 // nil with -running: those are somebody's
	Lost      map[string]bool           // regions that lose what is on their disks; nil if their books have to tell
	Skew      time.Duration             // by how much faults may falsify when a record ends, beyond audit.UsualSkew
	Shared    bool                      // others write or erase beside the loads that Judged records
	History   string                    // folder of what Judged records; a temporary one if empty
}

// Databases are the Postgres clusters of regions, in which databases may be left.
type Databases interface {
	Database(region string) (*sql.DB, error)
	DSN(region string) (string, error)
}

// Measure does one thing in each of the worlds, one after the other, and returns what was found.
func Measure[F any](ctx context.Context, l *Lab, worlds []*topology.Topology, measure func(context.Context, *World) (F, error)) (findings []F, err error) {
	for _, world := range worlds {
		err := l.In(ctx, world, func(w *World) error {
			found, err := measure(ctx, w)
			findings = append(findings, found)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return findings, nil
}

// In does something in a world: a fresh one, or with -running the one that runs, if it is that.
func (l *Lab) In(ctx context.Context, world *topology.Topology, do func(*World) error) error {
	if !l.Bool("running") {
		return l.Fresh(ctx, world, func(fresh *stack.Stack) error {
			return l.with(ctx, &World{Topology: fresh.Topology(), Parts: fresh, Databases: fresh}, do)
		})
	}
	if !reflect.DeepEqual(world, l.Base()) {
		l.Say("left out: a part that needs another topology.yaml")
		return nil
	}
	parts, err := running.Parts(ctx, l.stack, l.String("root"))
	if err != nil {
		return err
	}
	if !running.Any(parts) {
		return errors.New("nothing runs: start it with `pangea up` or `pangea compose up`, or leave out -running")
	}
	return l.with(ctx, &World{Topology: world, Parts: parts}, do)
}

// Fresh starts a stack with nothing stored, and deletes it when something is done to it.
func (l *Lab) Fresh(ctx context.Context, world *topology.Topology, do func(*stack.Stack) error) (err error) {
	l.stack.Template = below(l.Command, ".pangea/template")
	p := progress.StartParts(l.Out(), len(l.stack.PartNames()), stack.Starting, stack.Ready)
	fresh, err := l.stack.Fresh(ctx, world, func(part, note string) {
		if note != stack.Stopping && note != stack.Stopped { // what the last one left
			p.Report(part, note)
		}
	})
	p.End()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.clean(context.WithoutCancel(ctx), fresh)) }()
	return do(fresh)
}

// timeout bounds one request to a region.
const timeout = 10 * time.Second

// with connects to the regions.
func (l *Lab) with(ctx context.Context, w *World, do func(*World) error) error {
	w.Lab, w.Regions, w.Lost = l, map[string]*client.Client{}, map[string]bool{}
	defer w.disconnect()
	if err := w.connect(); err != nil {
		return err
	}
	if err := do(w); err != nil {
		return err
	}
	return ctx.Err() // nothing is recorded of what was interrupted
}

// Chaos breaks parts and links of the world.
func (w *World) Chaos() *chaos.World {
	return &chaos.World{Topology: w.Topology, Network: links.Open(w.Topology), Processes: w.Parts, Progress: w.Out()}
}

// Applied is what a region shows.
func (w *World) Applied(region string) (crdt.Vector, error) {
	v, err := meter.Applied(w.Regions[region])
	if err != nil {
		return nil, fmt.Errorf("ask %s: %w", region, err)
	}
	return v, nil
}

// The waits for regions to have all that there is, and to be found equal.
const settleWithin, equalWithin = 2 * time.Minute, 5 * time.Minute

// Settle waits until all regions have applied what any of them had, and returns how long that took.
func (w *World) Settle(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, settleWithin)
	defer cancel()
	return meter.Drain(ctx, w.Regions)
}

// Verify is nil if all regions hold the same state. A difference is printed.
func (w *World) Verify(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, equalWithin)
	defer cancel()
	found, err := verify.Compare(ctx, trust.ToolFor(w.Topology), w.Topology.URLs(), w.Out())
	if err != nil {
		return err
	}
	if err := found.Err(); err != nil {
		found.Write(w.Out())
		return err
	}
	return nil
}

// Difference is what Verify says, for a finding: empty if all regions hold the same.
func (w *World) Difference(ctx context.Context) string {
	if err := w.Verify(ctx); err != nil {
		return err.Error()
	}
	return ""
}

// Everything is what some regions show, together.
func (w *World) Everything(regions ...string) (crdt.Vector, error) {
	all := crdt.Vector{}
	for _, name := range regions {
		v, err := w.Applied(name)
		if err != nil {
			return nil, err
		}
		all.Join(v)
	}
	return all, nil
}
