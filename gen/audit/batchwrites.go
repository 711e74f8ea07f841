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
	lines   []*operation
	applied map[*multiOp]bool
}

// dependsOnHandles reports whether checking the record relies on handles (unique names) being linearizable. That is so
// for a handle itself, and for a profile that batches create and delete while they claim and release its handles.
func (s batchWrites) dependsOnHandles() bool {
	return slices.ContainsFunc(s.lines, func(o *operation) bool { return o.Class == workload.Handle || o.Kind == workload.Delete })
}

// checkResponse returns nil if the response reflects the writes of the applied batches and of no other batch.
func (s batchWrites) check(a *responseBody) *mismatch {
	switch s.lines[0].Class {
	case workload.Counter:
		return s.checkSum(a)
	case workload.Profile:
		return s.checkAccount(a)
	case workload.Handle:
		return s.checkHandle(a)
	}
	return s.checkMembers(a)
}

// mismatchf returns a mismatch that cites the applied batches, most recent first.
func (s batchWrites) mismatchf(format string, args ...any) *mismatch {
	f := &mismatch{text: fmt.Sprintf(format, args...)}
	for _, o := range slices.Backward(s.lines) {
		if s.applied[o.parent] {
			f.ops = append(f.ops, o.parent.request)
		}
	}
	return f
}

func (s batchWrites) checkSum(a *responseBody) *mismatch {
	var sum int64
	for _, o := range s.lines {
		if s.applied[o.parent] {
			sum += o.arg.By
		}
	}
	if got := cmp.Or(string(a.Value), "0"); got != strconv.FormatInt(sum, 10) {
		return s.mismatchf("%s, and the receipts of batches that add %d", got, sum)
	}
	return nil
}

// checkAddedMembers checks a record to which each batch adds a unique tag, field or word. The response must show that
// addition exactly if the batch was applied.
func (s batchWrites) checkMembers(a *responseBody) *mismatch {
	views, err := rulesOf(s.lines[0].Class).views(a)
	if err != nil {
		return &mismatch{text: err.Error()}
	}
	for _, o := range s.lines {
		member := cmp.Or(o.arg.Tag, o.arg.Insert)
		if member == "" {
			for member = range fields(o.RequestBody) {
				break
			}
		}
		switch shown := views[member].set; {
		case shown && !s.applied[o.parent]:
			return &mismatch{text: fmt.Sprintf("%q, and not the receipt of its batch", member), ops: []*operation{o.parent.request}}
		case !shown && s.applied[o.parent]:
			return &mismatch{text: fmt.Sprintf("no %q, and the receipt of its batch", member), ops: []*operation{o.parent.request}}
		}
	}
	return nil
}

// checkProfile checks that a profile exists exactly if the applied batches created it more often than they deleted it.
// Creations and deletions alternate, because the same batches claim and release a handle (unique name). A put with
// If-Match is not a creation.
func (s batchWrites) checkAccount(a *responseBody) *mismatch {
	puts, deletions, changes, written := 0, 0, 0, false
	for _, o := range s.lines {
		switch {
		case !s.applied[o.parent]:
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

// checkHandle checks the holder of a handle (unique name) against the applied batches. The holder must have claimed the
// handle once more than it released it, and every other claimant equally often. Claims outside batches do not
// interfere, because they use other claimants.
func (s batchWrites) checkHandle(a *responseBody) *mismatch {
	given := map[string]int{}
	for _, o := range s.lines {
		step := 0
		if s.applied[o.parent] {
			step = map[workload.OpKind]int{workload.ClaimHandle: 1, workload.ReleaseHandle: -1}[o.Kind]
		}
		given[o.arg.Claimant] += step
	}
	for _, claimant := range slices.Sorted(maps.Keys(given)) {
		if n, holds := given[claimant], claimant == a.holder(); holds && n != 1 || !holds && n != 0 {
			return s.mismatchf("%s, and the receipts of batches that give it to %s %d times more than they take it away", cmp.Or(a.holder(), "nobody"), claimant, n)
		}
	}
	return nil
}
