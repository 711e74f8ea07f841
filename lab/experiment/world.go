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

// World is the cluster under test: a freshly started one or, with -running, the one that is already running.
type World struct {
	*Lab
	Topology        *topology.Topology
	Processes       running.Processes         // the world's processes, for fault injection and measurement
	Regions         map[string]*client.Client // direct client for each region, bypassing routers and simulated links
	Databases       Databases                 // nil with -running, because the databases belong to the user
	LostDisks       map[string]bool           // regions that lose their disks; if nil, the checker infers this from the ledgers
	Skew            time.Duration             // error in expiry times that faults may cause, in addition to audit.UsualSkew
	HasOtherWriters bool                      // whether clients outside the recorded history also write or erase
	HistoryDir      string                    // directory for the recorded history; temporary if empty
}

// Databases gives direct access to each region's Postgres. Callers may create databases there without dropping them.
type Databases interface {
	Database(region string) (*sql.DB, error)
	DSN(region string) (string, error)
}

// Measure calls measure in each of the worlds in sequence, and returns the results.
func Measure[F any](ctx context.Context, l *Lab, worlds []*topology.Topology, measure func(context.Context, *World) (F, error)) (findings []F, err error) {
	for _, world := range worlds {
		err := l.WithWorld(ctx, world, func(w *World) error {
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

// WithWorld calls do with a fresh world of the given topology. With -running it uses the running world instead, and
// skips do if the topologies differ.
func (l *Lab) WithWorld(ctx context.Context, world *topology.Topology, do func(*World) error) error {
	if !l.Bool("running") {
		return l.WithFreshStack(ctx, world, func(fresh *stack.Stack) error {
			return l.withClients(ctx, &World{Topology: fresh.Topology(), Processes: fresh, Databases: fresh}, do)
		})
	}
	if !reflect.DeepEqual(world, l.BaseTopology()) {
		l.Logf("left out: a part that needs another topology.yaml")
		return nil
	}
	parts, err := running.Detect(ctx, l.stack, l.String("root"))
	if err != nil {
		return err
	}
	if !running.AnyAlive(parts) {
		return errors.New("nothing runs: start it with `pangea up` or `pangea compose up`, or leave out -running")
	}
	return l.withClients(ctx, &World{Topology: world, Processes: parts}, do)
}

// WithFreshStack starts an empty stack, calls do, and deletes the stack.
func (l *Lab) WithFreshStack(ctx context.Context, world *topology.Topology, do func(*stack.Stack) error) (err error) {
	l.stack.Template = resolvePath(l.Command, ".pangea/template")
	p := progress.StartParts(l.Out(), len(l.stack.PartNames()), stack.Starting, stack.Ready)
	fresh, err := l.stack.StartFresh(ctx, world, func(part, note string) {
		if note != stack.Stopping && note != stack.Stopped { // hide the cleanup of the previous stack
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

// withClients connects w to its regions, calls do, and disconnects.
func (l *Lab) withClients(ctx context.Context, w *World, do func(*World) error) error {
	w.Lab, w.Regions, w.LostDisks = l, map[string]*client.Client{}, map[string]bool{}
	defer w.disconnect()
	if err := w.connect(); err != nil {
		return err
	}
	if err := do(w); err != nil {
		return err
	}
	return ctx.Err() // an interrupted run must not be recorded
}

// Chaos returns the fault injector for the world's processes and links.
func (w *World) Chaos() *chaos.World {
	return &chaos.World{Topology: w.Topology, Network: links.Open(w.Topology), Processes: w.Processes, Progress: w.Out()}
}

// Applied returns the version vector that region has applied.
func (w *World) Applied(region string) (crdt.Vector, error) {
	v, err := meter.Applied(w.Regions[region])
	if err != nil {
		return nil, fmt.Errorf("ask %s: %w", region, err)
	}
	return v, nil
}

// Timeouts of AwaitReplication and of Verify.
const replicationTimeout, convergenceTimeout = 2 * time.Minute, 5 * time.Minute

// AwaitReplication waits until every region has applied all entries that existed at the call, and returns how long that
// took.
func (w *World) AwaitReplication(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, replicationTimeout)
	defer cancel()
	return meter.Drain(ctx, w.Regions)
}

// Verify returns an error, and prints the differences, unless all regions hold the same state.
func (w *World) Verify(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, convergenceTimeout)
	defer cancel()
	found, err := verify.Compare(ctx, trust.NewToolAccess(w.Topology), w.Topology.URLs(), w.Out())
	if err != nil {
		return err
	}
	if err := found.Err(); err != nil {
		found.Write(w.Out())
		return err
	}
	return nil
}

// Difference returns the error text of Verify, or "" if all regions hold the same state.
func (w *World) Difference(ctx context.Context) string {
	if err := w.Verify(ctx); err != nil {
		return err.Error()
	}
	return ""
}

// AppliedByAny returns the element-wise maximum of the version vectors that the given regions have applied.
func (w *World) AppliedByAny(regions ...string) (crdt.Vector, error) {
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
