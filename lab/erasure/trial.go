package erasure

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/lab/people"
)

func (t *experimentRun) measure(ctx context.Context) error {
	t.Logf("writing %d people", t.Int("people"))
	if err := t.people.WriteAll(ctx, clientsOf(t.World, t.Topology.RegionNames()...), slices.Concat(t.personsNotErased, t.roundWithoutFaults.persons, t.roundWithFaults.persons)); err != nil {
		return err
	}
	before, err := t.searchForMarkers(ctx)
	if err != nil {
		return err
	}
	t.ConflictsBeforeAndAfter[0] = t.countConflictMarkers(before)
	if err := t.SaveDisks(ctx, restoredRegion); err != nil {
		return err
	}
	if err := t.erase(ctx, t.roundWithoutFaults, t.eraseWithoutFaults); err != nil {
		return err
	}
	if err := t.erase(ctx, t.roundWithFaults, t.eraseUnderFaults); err != nil {
		return err
	}
	return t.searchForAllPersons(ctx)
}

// searchForMarkers waits for replication, and then searches all regions for the unique marker strings in the test persons' data.
func (t *experimentRun) searchForMarkers(ctx context.Context) (people.FoundMarkers, error) {
	if _, err := t.AwaitReplication(ctx); err != nil {
		return nil, err
	}
	return t.people.Search(ctx, t.World)
}

// erasureRound is the erasure of one group of people, with its results.
type erasureRound struct {
	Name                       string          `json:"name"`
	MarkerCountsBefore         map[string]int  `json:"before"`   // markers (unique test strings) found in each storage location before the erasure
	MarkerCountsAfter          map[string]int  `json:"after"`    // markers still found in each storage location when each erasure finished
	ExpectedRecordCount        int             `json:"sought"`   // number of records that must exist before the erasure, summed over all regions
	MissingRecords             []string        `json:"unfound"`  // expected records and handles that the search did not find
	ErasedDataFound            []string        `json:"left"`     // descriptions of the data that was still found after its erasure had finished
	WritesAfterErasure         int             `json:"late"`     // writes that the partitioned region accepted after the erasure requests
	ErasuresBlockedByPartition int             `json:"held"`     // erasures that waited for the partitioned region
	FaultDuration              time.Duration   `json:"fault_ns"` // time from the first request until all faults were healed
	TimeToRecordsDeleted       []time.Duration `json:"aging_ns"` // time from each erasure request until all regions had deleted the records
	TimeToDone                 []time.Duration `json:"done_ns"`

	persons  []int
	erasures []*people.Erasure
}

// erase calls requestErasures for the persons of round r, and searches for their data before and after. It first
// rewrites their data, so that short-lived copies, such as log entries, exist too.
func (t *experimentRun) erase(ctx context.Context, r *erasureRound, requestErasures func(context.Context, *erasureRound) error) error {
	t.Logf("erasing %d people %s", len(r.persons), r.Name)
	regions := clientsOf(t.World, t.Topology.RegionNames()...)
	if err := t.people.WriteAll(ctx, regions, r.persons); err != nil {
		return err
	}
	before, err := t.searchForMarkers(ctx)
	if err != nil {
		return err
	}
	r.MarkerCountsBefore, r.MarkerCountsAfter = countMarkers(map[string]int{}, before.ForPersons(r.persons)), map[string]int{}
	r.MissingRecords, r.ExpectedRecordCount = t.people.MissingMarkers(before, people.InRecordTables, r.persons)
	if err := requestErasures(ctx, r); err != nil {
		return fmt.Errorf("order the erasures %s: %w", r.Name, err)
	}
	err = people.AwaitErasures(ctx, regions, r.erasures, 3*time.Minute+2*t.Duration("age"), func(persons []int) error {
		after, err := t.people.Search(ctx, t.World)
		after = after.ForPersons(persons)
		r.MarkerCountsAfter, r.ErasedDataFound = countMarkers(r.MarkerCountsAfter, after), append(r.ErasedDataFound, t.people.DescribeMarkers(after)...)
		return err
	})
	for _, o := range r.erasures {
		r.TimeToRecordsDeleted, r.TimeToDone = append(r.TimeToRecordsDeleted, o.RecordsDeletedAt.Sub(o.RequestedAt)), append(r.TimeToDone, o.DoneAt.Sub(o.RequestedAt))
	}
	return err
}

// countMarkers adds the number of marker strings found in each storage location to the given map, and returns that map.
func countMarkers(to map[string]int, traces people.FoundMarkers) map[string]int {
	for _, place := range people.SearchLocations() {
		to[place] += traces.Count(place)
	}
	return to
}

func (t *experimentRun) eraseWithoutFaults(_ context.Context, r *erasureRound) error {
	return t.requestErasures(r, t.Topology.RegionNames()...)
}

// requestErasures requests the erasure of each person of round r, sending the requests round-robin to the named
// regions.
func (t *experimentRun) requestErasures(r *erasureRound, at ...string) error {
	r.erasures = make([]*people.Erasure, len(r.persons))
	var ordering errgroup.Group
	ordering.SetLimit(50)
	for i, person := range r.persons {
		ordering.Go(func() (err error) {
			r.erasures[i], err = t.people.Erase(person, t.Regions[at[i%len(at)]], "peer")
			return err
		})
	}
	return ordering.Wait()
}

// searchForAllPersons searches for all people once more, because restoring the backup could have resurrected people erased in
// the first round.
func (t *experimentRun) searchForAllPersons(ctx context.Context) error {
	end, err := t.searchForMarkers(ctx)
	if err != nil {
		return err
	}
	t.ErasedDataFound = t.people.DescribeMarkers(end.ForPersons(slices.Concat(t.roundWithoutFaults.persons, t.roundWithFaults.persons)))
	t.RetainedMarkerCountsByLocation, t.ConflictsBeforeAndAfter[1] = countMarkers(map[string]int{}, end.ForPersons(t.personsNotErased)), t.countConflictMarkers(end)
	for _, place := range []string{people.InRecordTables, people.InServedSnapshot} {
		missing, sought := t.people.MissingMarkers(end, place, t.personsNotErased)
		t.MissingRecords, t.ExpectedRecordCount = append(t.MissingRecords, missing...), t.ExpectedRecordCount+sought
	}
	return nil
}

// countConflictMarkers counts the stored write conflicts of persons who were not erased. It skips the restored region,
// because restoring a backup from before an erasure discards all stored conflicts.
func (t *experimentRun) countConflictMarkers(traces people.FoundMarkers) int {
	traces = traces.ForPersons(t.personsNotErased)
	delete(traces, restoredRegion)
	return traces.Count(people.InConflictTable)
}
