package erasure

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/lab/people"
)

func (t *trial) measure(ctx context.Context) error {
	t.Say("writing %d people", t.Int("people"))
	if err := t.people.WriteAll(ctx, clientsOf(t.World, t.Topology.Names()...), slices.Concat(t.others, t.calm.persons, t.faulty.persons)); err != nil {
		return err
	}
	before, err := t.search(ctx)
	if err != nil {
		return err
	}
	t.Conflicts[0] = t.conflicts(before)
	save, err := t.Chaos().Save([]string{restored})
	if err != nil {
		return err
	}
	if err := save.Do(ctx); err != nil {
		return err
	}
	if err := t.erase(ctx, t.calm, t.orderCalmly); err != nil {
		return err
	}
	if err := t.erase(ctx, t.faulty, t.orderUnderFaults); err != nil {
		return err
	}
	return t.sum(ctx)
}

// search waits until all regions have what was written so far.
func (t *trial) search(ctx context.Context) (people.Traces, error) {
	if _, err := t.Settle(ctx); err != nil {
		return nil, err
	}
	return t.people.Search(ctx, t.World)
}

// round is the erasure of some people.
type round struct {
	Name    string          `json:"name"`
	Before  map[string]int  `json:"before"`   // their markers by place
	After   map[string]int  `json:"after"`    // the same, of each person when the erasure was done
	Sought  int             `json:"sought"`   // their records and names before, in each region
	Unfound []string        `json:"unfound"`  // those of them that the search did not find
	Left    []string        `json:"left"`     // what After counts
	Late    int             `json:"late"`     // writes that the region which was cut off took after the orders
	Held    int             `json:"held"`     // orders that waited for that region
	Faults  time.Duration   `json:"fault_ns"` // from the first order until all was mended
	Aging   []time.Duration `json:"aging_ns"` // from each order
	Done    []time.Duration `json:"done_ns"`

	persons []int
	orders  []*people.Order
}

// erase writes the people of a round again, so that logs and kept answers have them, and erases them.
func (t *trial) erase(ctx context.Context, r *round, order func(context.Context, *round) error) error {
	t.Say("erasing %d people %s", len(r.persons), r.Name)
	regions := clientsOf(t.World, t.Topology.Names()...)
	if err := t.people.WriteAll(ctx, regions, r.persons); err != nil {
		return err
	}
	before, err := t.search(ctx)
	if err != nil {
		return err
	}
	r.Before, r.After = count(map[string]int{}, before.Of(r.persons)), map[string]int{}
	r.Unfound, r.Sought = t.people.Missing(before, people.Records, r.persons)
	if err := order(ctx, r); err != nil {
		return fmt.Errorf("order the erasures %s: %w", r.Name, err)
	}
	err = people.Follow(ctx, regions, r.orders, 3*time.Minute+2*t.Duration("age"), func(persons []int) error {
		after, err := t.people.Search(ctx, t.World)
		after = after.Of(persons)
		r.After, r.Left = count(r.After, after), append(r.Left, t.people.List(after)...)
		return err
	})
	for _, o := range r.orders {
		r.Aging, r.Done = append(r.Aging, o.Aging.Sub(o.Sent)), append(r.Done, o.Done.Sub(o.Sent))
	}
	return err
}

// count adds the markers in each place.
func count(to map[string]int, traces people.Traces) map[string]int {
	for _, place := range people.Places() {
		to[place] += traces.Count(place)
	}
	return to
}

func (t *trial) orderCalmly(_ context.Context, r *round) error {
	return t.order(r, t.Topology.Names()...)
}

// order spreads the orders of a round over some regions.
func (t *trial) order(r *round, at ...string) error {
	r.orders = make([]*people.Order, len(r.persons))
	var ordering errgroup.Group
	ordering.SetLimit(50)
	for i, person := range r.persons {
		ordering.Go(func() (err error) {
			r.orders[i], err = t.people.Erase(person, t.Regions[at[i%len(at)]], "peer")
			return err
		})
	}
	return ordering.Wait()
}

// sum looks for all people in the end. The backup had those of the first round.
func (t *trial) sum(ctx context.Context) error {
	end, err := t.search(ctx)
	if err != nil {
		return err
	}
	t.Left = t.people.List(end.Of(slices.Concat(t.calm.persons, t.faulty.persons)))
	t.Others, t.Conflicts[1] = count(map[string]int{}, end.Of(t.others)), t.conflicts(end)
	for _, place := range []string{people.Records, people.Snapshot} {
		missing, sought := t.people.Missing(end, place, t.others)
		t.Missing, t.Sought = append(t.Missing, missing...), t.Sought+sought
	}
	return nil
}

// conflicts counts the markers of the others in conflicts. A region that is restored from before a finished erasure drops all.
func (t *trial) conflicts(traces people.Traces) int {
	traces = traces.Of(t.others)
	delete(traces, restored)
	return traces.Count(people.Conflicts)
}
