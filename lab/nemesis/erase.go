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
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/people"
)

// cleanupTimeout bounds how long erasures and garbage collection may take after all faults are repaired. A restored
// region gets the same time again to delete erased data.
const cleanupTimeout = 2 * time.Minute

// erasureLoad writes and erases the data of test persons during a run.
type erasureLoad struct {
	*people.People
	plan    plan
	out     io.Writer
	begun   time.Time
	names   []string
	regions []*client.Client // one client per region; not shared with World.Regions, whose clients a membership change may close
	orders  []*people.Order  // the acknowledged erasure of each person, or nil
}

// neverErased reports whether person is in the control group, whose data must remain.
func neverErased(person int) bool { return person%3 == 0 }

// runWithErasures writes and erases test persons while the callback play injects the faults, and then checks what
// remains of their data.
func (o *outcome) runWithErasures(ctx context.Context, w *experiment.World, p plan, play func() error) error {
	if p.load.erasing.people == 0 {
		return play()
	}
	t := &erasureLoad{People: people.New(p.load.seed), plan: p, out: w.Out(), begun: time.Now(), orders: make([]*people.Order, p.load.erasing.people)}
	for _, r := range gen.RegionEndpoints(w.Topology) {
		c, err := r.Client(clientTimeout)
		if err != nil {
			return err
		}
		defer c.Close()
		t.names, t.regions = append(t.names, r.Name), append(t.regions, c)
	}
	living, stop := context.WithCancel(ctx)
	var workers sync.WaitGroup
	for person := range t.orders {
		workers.Go(func() { t.writeAndErase(living, person) })
	}
	err := play()
	stop()
	workers.Wait()
	if err != nil {
		return err
	}
	return o.recordIfBroken(o.checkErasures(ctx, w, t))
}

func (t *erasureLoad) logf(format string, args ...any) {
	fmt.Fprintf(t.out, "%.1fs  %s\n", time.Since(t.begun).Seconds(), fmt.Sprintf(format, args...))
}

// writeAndErase writes the data of person at a random time. Later it requests the erasure from random regions until one
// accepts it.
func (t *erasureLoad) writeAndErase(ctx context.Context, person int) {
	r, over := rand.New(rand.NewPCG(t.plan.load.seed, 2+uint64(person))), float64(t.plan.load.erasing.period)
	written := over * r.Float64() * r.Float64()
	ordered := written + (over-written)*r.Float64()*r.Float64()
	if chaos.Sleep(ctx, time.Duration(written)) != nil {
		return
	}
	ack := t.plan.load.ack
	if neverErased(person) && !t.plan.load.singleRegion {
		ack = "peer"
	}
	err := t.Write(person, t.regions, ack)
	t.logf("person %d is written, wholly: %v", person, err == nil)
	for wait := time.Duration(ordered) - time.Since(t.begun); !neverErased(person) && chaos.Sleep(ctx, wait) == nil; wait = time.Second {
		at := r.IntN(len(t.regions))
		if order, err := t.Erase(person, t.regions[at], ack); err == nil {
			t.logf("%s takes the erasure %s of person %d", t.names[at], order.ID, person)
			t.orders[person] = order
			t.writeLate(order)
			return
		}
	}
}

// writeLate writes more data of an erased person to the regions that have not received the erasure yet. The erasure
// must remove that data too. Regions that the plan may restore from a backup are skipped: such a region may have lost
// the erasure, and its writes would then rightly survive as new data.
func (t *erasureLoad) writeLate(order *people.Order) {
	var writing sync.WaitGroup
	for i, c := range t.regions {
		writing.Go(func() {
			if _, err := order.Status(c); errors.Is(err, people.ErrUnknownErasure) && !t.plan.mayGetOldDisks(t.names[i]) {
				t.logf("%s takes %d late writes of person %d", t.names[i], t.WriteLate(order.Person, c), order.Person)
			}
		})
	}
	writing.Wait()
}

// checkErasures waits for each erasure to finish, and then immediately searches the regions for leftover data of that
// person.
func (o *outcome) checkErasures(ctx context.Context, w *experiment.World, t *erasureLoad) error {
	regions := slices.Collect(maps.Values(w.Regions))
	orders, err := o.survivingOrders(ctx, w, t)
	if err != nil {
		return err
	}
	var erased []int
	err = people.AwaitDone(ctx, regions, orders, cleanupTimeout, func(persons []int) error {
		t.logf("the erasures of persons %v are done", persons)
		erased = append(erased, persons...)
		traces, err := t.Search(ctx, w)
		maps.DeleteFunc(traces, func(region string, _ map[string]map[int]bool) bool { return t.plan.mayGetOldDisks(region) })
		return cmp.Or(err, audit.Erasure{Traces: t.List(traces.ForPersons(erased))}.Check())
	})
	if errors.Is(err, people.ErrOverdue) {
		return audit.Erasure{Overdue: err.Error()}.Check()
	}
	if err != nil {
		return err
	}
	return o.checkFinalTraces(ctx, w, t, erased)
}

// survivingOrders returns the acknowledged erasures that still exist after the faults. A missing erasure is a
// violation, unless it was requested with X-Ack: local and the plan makes a region lose its disks.
func (o *outcome) survivingOrders(ctx context.Context, w *experiment.World, t *erasureLoad) (orders []*people.Order, err error) {
	if _, err := w.AwaitReplication(ctx); err != nil {
		return nil, err
	}
	for _, order := range t.orders {
		if order == nil {
			continue
		}
		_, err := order.Status(w.Regions[w.Topology.RegionNames()[0]])
		switch {
		case !errors.Is(err, people.ErrUnknownErasure):
			orders = append(orders, order)
		case t.plan.load.ack != "local" || len(t.plan.regionsLosingDisks()) == 0:
			return nil, audit.Erasure{LostID: order.ID}.Check()
		}
	}
	return orders, nil
}

// checkFinalTraces waits until restored regions have deleted the erased persons again, and checks that the data of all
// other persons is intact.
func (o *outcome) checkFinalTraces(ctx context.Context, w *experiment.World, t *erasureLoad, erased []int) error {
	var traces people.Traces
	var left []string
	err := experiment.PollUntil(ctx, cleanupTimeout, 2*time.Second, func() (_ bool, err error) {
		traces, err = t.Search(ctx, w)
		left = t.List(traces.ForPersons(erased))
		return len(left) == 0, err
	})
	if err != nil && (len(left) == 0 || !errors.Is(err, context.DeadlineExceeded)) {
		return err
	}
	var others []int
	for person := range t.orders {
		if neverErased(person) && !t.plan.load.singleRegion { // without a peer, a restore may lose any write
			others = append(others, person)
		}
	}
	missing, _ := t.Missing(traces, people.Records, others)
	if err := (audit.Erasure{Traces: left, Missing: missing}).Check(); err != nil {
		return err
	}
	o.erased = len(erased)
	return nil
}
