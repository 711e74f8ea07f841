package audit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/gen/workload"
)

// batchWrites holds all writes that atomic batches made to one record, and the set of batches that a region has
// applied.
type batchWrites struct {
	writes         []*operation
	appliedBatches map[*atomicRequest]bool
}

// dependsOnHandles reports whether the record is a handle (unique name), or a profile that is created and deleted
// together with handles. Checking such a record assumes that handles are linearizable.
func (s batchWrites) dependsOnHandles() bool {
	return slices.ContainsFunc(s.writes, func(o *operation) bool { return o.Class == workload.Handle || o.Kind == workload.Delete })
}

// checkResponse returns nil if the response reflects the writes of the applied batches and of no other batch.
func (s batchWrites) checkResponse(a *responseBody) *mismatch {
	switch s.writes[0].Class {
	case workload.Counter:
		return s.checkCounterSum(a)
	case workload.Profile:
		return s.checkProfile(a)
	case workload.Handle:
		return s.checkHandle(a)
	}
	return s.checkAddedMembers(a)
}

// mismatchf returns a mismatch that cites the applied batches, most recent first.
func (s batchWrites) mismatchf(format string, args ...any) *mismatch {
	f := &mismatch{text: fmt.Sprintf(format, args...)}
	for _, o := range slices.Backward(s.writes) {
		if s.appliedBatches[o.parentRequest] {
			f.relatedOps = append(f.relatedOps, o.parentRequest.request)
		}
	}
	return f
}

func (s batchWrites) checkCounterSum(a *responseBody) *mismatch {
	var sum int64
	for _, o := range s.writes {
		if s.appliedBatches[o.parentRequest] {
			sum += o.requestBody.By
		}
	}
	if got := cmp.Or(string(a.Value), "0"); got != strconv.FormatInt(sum, 10) {
		return s.mismatchf("%s, and the receipts of batches that add %d", got, sum)
	}
	return nil
}

// checkAddedMembers checks a record to which each batch adds a unique tag, field or word. The response must show that
// addition exactly if the batch was applied.
func (s batchWrites) checkAddedMembers(a *responseBody) *mismatch {
	views, err := rulesOf(s.writes[0].Class).observedValues(a)
	if err != nil {
		return &mismatch{text: err.Error()}
	}
	for _, o := range s.writes {
		member := cmp.Or(o.requestBody.Tag, o.requestBody.Insert)
		if member == "" {
			for member = range jsonObjectFields(o.RequestBody) {
				break
			}
		}
		switch shown := views[member].present; {
		case shown && !s.appliedBatches[o.parentRequest]:
			return &mismatch{text: fmt.Sprintf("%q, and not the receipt of its batch", member), relatedOps: []*operation{o.parentRequest.request}}
		case !shown && s.appliedBatches[o.parentRequest]:
			return &mismatch{text: fmt.Sprintf("no %q, and the receipt of its batch", member), relatedOps: []*operation{o.parentRequest.request}}
		}
	}
	return nil
}

// checkProfile checks that a profile exists exactly if the applied batches created it more often than they deleted it.
// A profile cannot be created twice in a row, because each creation claims a unique name that only a deletion releases.
func (s batchWrites) checkProfile(a *responseBody) *mismatch {
	puts, deletions, changes, written := 0, 0, 0, false
	for _, o := range s.writes {
		switch {
		case !s.appliedBatches[o.parentRequest]:
			continue
		case o.Kind == workload.Delete:
			deletions++
		case o.IfMatch:
			changes++
		default:
			puts++
		}
		written = written || string(o.RequestBody) == string(a.Value)
	}
	switch exists := len(a.Value) > 0; {
	case changes > 0 && puts == 0:
		return s.mismatchf("%s, and the receipt of a batch with If-Match, though there was no such record", a.Value)
	case exists != (puts > deletions):
		return s.mismatchf("%s, and the receipts of %d batches that put it and %d that delete it", cmp.Or(string(a.Value), "nothing"), puts, deletions)
	case exists && !written:
		return s.mismatchf("%s, and not the receipt of its batch", a.Value)
	}
	return nil
}

// checkHandle checks the holder of a handle (unique name) against the applied batches. The holder must have one more
// claim than releases. Every other user of the batches must have as many claims as releases.
func (s batchWrites) checkHandle(a *responseBody) *mismatch {
	given := map[string]int{}
	for _, o := range s.writes {
		step := 0
		if s.appliedBatches[o.parentRequest] {
			step = map[workload.OpKind]int{workload.ClaimHandle: 1, workload.ReleaseHandle: -1}[o.Kind]
		}
		given[o.requestBody.Claimant] += step
	}
	for _, claimant := range slices.Sorted(maps.Keys(given)) {
		if n, holds := given[claimant], claimant == a.handleHolder(); holds && n != 1 || !holds && n != 0 {
			return s.mismatchf("%s, and the receipts of batches that give it to %s %d times more than they take it away", cmp.Or(a.handleHolder(), "nobody"), claimant, n)
		}
	}
	return nil
}
