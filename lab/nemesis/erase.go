package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/people"
)

// cleanupTimeout bounds how long erasures and garbage collection may take after all faults are repaired. A restored
// region gets the same time again to delete erased data.
const cleanupTimeout = 2 * time.Minute

// erasureLoad writes and erases the data of test persons during a run.
type erasureLoad struct {
	*people.People
	plan      faultPlan
	out       io.Writer
	startedAt time.Time
	regions   client.Group      // one client per region; not shared with World.Regions, whose clients a membership change may close
	erasures  []*people.Erasure // the acknowledged erasure of each person, or nil
}

// isInControlGroup reports whether person is in the control group, whose data must remain.
func isInControlGroup(person int) bool { return person%3 == 0 }

// runWithErasures writes and erases test persons while injectFaults runs, and then checks what data remains.
func (o *runResult) runWithErasures(ctx context.Context, w *experiment.World, p faultPlan, injectFaults func() error) error {
	if p.load.erasures.personCount == 0 {
		return injectFaults()
	}
	regions, err := gen.NewClients(gen.RegionEndpoints(w.Topology), clientTimeout)
	if err != nil {
		return err
	}
	defer regions.Close()
	t := &erasureLoad{People: people.New(p.load.seed), plan: p, regions: regions, out: w.Out(), startedAt: time.Now(), erasures: make([]*people.Erasure, p.load.erasures.personCount)}
	living, stop := context.WithCancel(ctx)
	var workers sync.WaitGroup
	for person := range t.erasures {
		workers.Go(func() { t.writeAndErase(living, person) })
	}
	err = injectFaults()
	stop()
	workers.Wait()
	if err != nil {
		return err
	}
	return o.recordIfViolation(o.checkErasures(ctx, w, t))
}

func (t *erasureLoad) logf(format string, args ...any) {
	fmt.Fprintf(t.out, "%.1fs  %s\n", time.Since(t.startedAt).Seconds(), fmt.Sprintf(format, args...))
}

// writeAndErase writes the data of person at a random time. Later it requests the erasure from random regions until one
// accepts it.
func (t *erasureLoad) writeAndErase(ctx context.Context, person int) {
	r, over := rand.New(rand.NewPCG(t.plan.load.seed, 2+uint64(person))), float64(t.plan.load.erasures.activePeriod)
	written := over * r.Float64() * r.Float64()
	ordered := written + (over-written)*r.Float64()*r.Float64()
	if chaos.Sleep(ctx, time.Duration(written)) != nil {
		return
	}
	ack := t.plan.load.ackMode
	if isInControlGroup(person) && !t.plan.load.singleRegion {
		ack = "peer"
	}
	err := t.Write(person, t.regions, ack)
	t.logf("person %d is written, wholly: %v", person, err == nil)
	for wait := time.Duration(ordered) - time.Since(t.startedAt); !isInControlGroup(person) && chaos.Sleep(ctx, wait) == nil; wait = time.Second {
		at := r.IntN(len(t.regions))
		if order, err := t.Erase(person, t.regions[at], ack); err == nil {
			t.logf("%s takes the erasure %s of person %d", t.regions[at].Name, order.ID, person)
			t.erasures[person] = order
			t.writeAfterErasure(order)
			return
		}
	}
}

// writeAfterErasure writes an erased person's data to regions that have not received the erasure yet. The erasure must
// remove that data too. Regions that may be rolled back are skipped, because their writes may legitimately survive.
func (t *erasureLoad) writeAfterErasure(order *people.Erasure) {
	parallel.ForEach(t.regions, func(_ int, c *client.Client) {
		if _, err := order.Status(c); errors.Is(err, people.ErrUnknownErasure) && !t.plan.mayRollBackDisks(c.Name) {
			t.logf("%s takes %d late writes of person %d", c.Name, t.WriteAfterErasure(order.Person, c), order.Person)
		}
	})
}

// checkErasures waits for each erasure to finish, and then immediately searches the regions for leftover data of that
// person.
func (o *runResult) checkErasures(ctx context.Context, w *experiment.World, t *erasureLoad) error {
	regions := slices.Collect(maps.Values(w.Regions))
	orders, err := o.survivingErasures(ctx, w, t)
	if err != nil {
		return err
	}
	var erased []int
	err = people.AwaitErasures(ctx, regions, orders, cleanupTimeout, func(persons []int) error {
		t.logf("the erasures of persons %v are done", persons)
		erased = append(erased, persons...)
		traces, err := t.Search(ctx, w)
		maps.DeleteFunc(traces, func(region string, _ map[string]map[int]bool) bool { return t.plan.mayRollBackDisks(region) })
		return cmp.Or(err, audit.ErasureFindings{Traces: t.DescribeMarkers(traces.ForPersons(erased))}.Check())
	})
	if errors.Is(err, people.ErrErasureOverdue) {
		return audit.ErasureFindings{Overdue: err.Error()}.Check()
	}
	if err != nil {
		return err
	}
	return o.checkRemainingData(ctx, w, t, erased)
}

// survivingErasures returns the acknowledged erasure requests that the regions still know after the faults. Losing a
// request is a violation, unless it was acknowledged without replication and a disk was lost.
func (o *runResult) survivingErasures(ctx context.Context, w *experiment.World, t *erasureLoad) (orders []*people.Erasure, err error) {
	if _, err := w.AwaitReplication(ctx); err != nil {
		return nil, err
	}
	for _, order := range t.erasures {
		if order == nil {
			continue
		}
		_, err := order.Status(w.Regions[w.Topology.RegionNames()[0]])
		switch {
		case !errors.Is(err, people.ErrUnknownErasure):
			orders = append(orders, order)
		case t.plan.load.ackMode != "local" || len(t.plan.regionsLosingDisks()) == 0:
			return nil, audit.ErasureFindings{LostID: order.ID}.Check()
		}
	}
	return orders, nil
}

// checkRemainingData waits until restored regions have deleted the erased persons again, and checks that the data of all
// other persons is intact.
func (o *runResult) checkRemainingData(ctx context.Context, w *experiment.World, t *erasureLoad, erased []int) error {
	var traces people.FoundMarkers
	var left []string
	err := experiment.PollUntil(ctx, cleanupTimeout, 2*time.Second, func() (_ bool, err error) {
		traces, err = t.Search(ctx, w)
		left = t.DescribeMarkers(traces.ForPersons(erased))
		return len(left) == 0, err
	})
	if err != nil && (len(left) == 0 || !errors.Is(err, context.DeadlineExceeded)) {
		return err
	}
	var others []int
	for person := range t.erasures {
		if isInControlGroup(person) && !t.plan.load.singleRegion { // skip the check with a single region, where a restore may lose any write
			others = append(others, person)
		}
	}
	missing, _ := t.MissingMarkers(traces, people.InRecordTables, others)
	if err := (audit.ErasureFindings{Traces: left, Missing: missing}).Check(); err != nil {
		return err
	}
	o.erasedPersons = len(erased)
	return nil
}
