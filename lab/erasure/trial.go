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
	t.Logf("writing %d people", t.Int("people"))
	if err := t.people.WriteAll(ctx, clientsOf(t.World, t.Topology.RegionNames()...), slices.Concat(t.retained, t.withoutFaults.persons, t.withFaults.persons)); err != nil {
		return err
	}
	before, err := t.search(ctx)
	if err != nil {
		return err
	}
	t.Conflicts[0] = t.countConflictMarkers(before)
	save, err := t.Chaos().SaveDisks([]string{restoredRegion})
	if err != nil {
		return err
	}
	if err := save.Do(ctx); err != nil {
		return err
	}
	if err := t.erase(ctx, t.withoutFaults, t.eraseWithoutFaults); err != nil {
		return err
	}
	if err := t.erase(ctx, t.withFaults, t.eraseUnderFaults); err != nil {
		return err
	}
	return t.finalSearch(ctx)
}

// search waits for replication, and then searches all regions for the unique marker strings in the test persons' data.
func (t *trial) search(ctx context.Context) (people.Traces, error) {
	if _, err := t.AwaitReplication(ctx); err != nil {
		return nil, err
	}
	return t.people.Search(ctx, t.World)
}

// round is the erasure of one group of people, with its results.
type round struct {
	Name          string          `json:"name"`
	Before        map[string]int  `json:"before"`   // markers (unique test strings) found in each storage location before the erasure
	After         map[string]int  `json:"after"`    // markers still found in each storage location when each erasure finished
	Expected      int             `json:"sought"`   // number of records and handles that the search before the erasure must find, over all regions
	Missing       []string        `json:"unfound"`  // expected records and handles that the search did not find
	Leftovers     []string        `json:"left"`     // descriptions of the data that was still found after its erasure had finished
	LateWrites    int             `json:"late"`     // writes that the partitioned region accepted after the erasure requests
	Blocked       int             `json:"held"`     // erasures that waited for the partitioned region
	FaultDuration time.Duration   `json:"fault_ns"` // time from the first request until all faults were healed
	TimeToAging   []time.Duration `json:"aging_ns"` // time from each request until all regions had deleted the records (the stage "aging")
	TimeToDone    []time.Duration `json:"done_ns"`

	persons []int
	orders  []*people.Order
}

// erase erases the people of round r by calling order, and searches for their data before and after. It first writes
// their data again, so that the logs and the stored idempotent responses also hold a copy to erase.
func (t *trial) erase(ctx context.Context, r *round, order func(context.Context, *round) error) error {
	t.Logf("erasing %d people %s", len(r.persons), r.Name)
	regions := clientsOf(t.World, t.Topology.RegionNames()...)
	if err := t.people.WriteAll(ctx, regions, r.persons); err != nil {
		return err
	}
	before, err := t.search(ctx)
	if err != nil {
		return err
	}
	r.Before, r.After = countMarkers(map[string]int{}, before.ForPersons(r.persons)), map[string]int{}
	r.Missing, r.Expected = t.people.Missing(before, people.Records, r.persons)
	if err := order(ctx, r); err != nil {
		return fmt.Errorf("order the erasures %s: %w", r.Name, err)
	}
	err = people.AwaitDone(ctx, regions, r.orders, 3*time.Minute+2*t.Duration("age"), func(persons []int) error {
		after, err := t.people.Search(ctx, t.World)
		after = after.ForPersons(persons)
		r.After, r.Leftovers = countMarkers(r.After, after), append(r.Leftovers, t.people.List(after)...)
		return err
	})
	for _, o := range r.orders {
		r.TimeToAging, r.TimeToDone = append(r.TimeToAging, o.Aging.Sub(o.Sent)), append(r.TimeToDone, o.Done.Sub(o.Sent))
	}
	return err
}

// countMarkers adds the number of marker strings found in each storage location to the given map, and returns that map.
func countMarkers(to map[string]int, traces people.Traces) map[string]int {
	for _, place := range people.Places() {
		to[place] += traces.Count(place)
	}
	return to
}

func (t *trial) eraseWithoutFaults(_ context.Context, r *round) error {
	return t.requestErasures(r, t.Topology.RegionNames()...)
}

// requestErasures requests the erasure of each person of round r, sending the requests round-robin to the named
// regions.
func (t *trial) requestErasures(r *round, at ...string) error {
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

// finalSearch searches for all people once more, because restoring the backup could have resurrected people erased in
// the first round.
func (t *trial) finalSearch(ctx context.Context) error {
	end, err := t.search(ctx)
	if err != nil {
		return err
	}
	t.Leftovers = t.people.List(end.ForPersons(slices.Concat(t.withoutFaults.persons, t.withFaults.persons)))
	t.RetainedMarkers, t.Conflicts[1] = countMarkers(map[string]int{}, end.ForPersons(t.retained)), t.countConflictMarkers(end)
	for _, place := range []string{people.Records, people.Snapshot} {
		missing, sought := t.people.Missing(end, place, t.retained)
		t.Missing, t.Expected = append(t.Missing, missing...), t.Expected+sought
	}
	return nil
}

// countConflictMarkers counts the marker strings in the regions' conflict tables that belong to people who were not
// erased. It skips the restored region, because a region drops all its stored conflicts when it is restored to a point
// before a finished erasure.
func (t *trial) countConflictMarkers(traces people.Traces) int {
	traces = traces.ForPersons(t.retained)
	delete(traces, restoredRegion)
	return traces.Count(people.Conflicts)
}
