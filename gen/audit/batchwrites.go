package audit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/gen/workload"
)

// batchWrites holds the batch lines that write one record, and the set of batches that a region has applied.
type batchWrites struct {
	lines   []*operation
	applied map[*multiOp]bool
}

// dependsOnHandles reports whether the record is a handle, or a profile whose creations and deletions are serialized by
// handles.
func (s batchWrites) dependsOnHandles() bool {
	return slices.ContainsFunc(s.lines, func(o *operation) bool { return o.Class == workload.Handle || o.Kind == workload.Delete })
}

// check returns nil if response a reflects the lines of the applied batches and no others.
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

// checkMembers checks a set, prefs or a text, to which each batch line adds a unique member.
func (s batchWrites) checkMembers(a *responseBody) *mismatch {
	views, err := rulesOf(s.lines[0].Class).views(a)
	if err != nil {
		return &mismatch{text: err.Error()}
	}
	for _, o := range s.lines {
		member := cmp.Or(o.arg.Tag, o.arg.Insert)
		if member == "" {
			for member = range fields(o.Arg) {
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

// checkAccount checks that a profile exists exactly if it was created more often than deleted. Handles force creations
// and deletions to alternate. A put with If-Match is not a creation.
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
		written = written || string(o.Arg) == string(a.Value)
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

// checkHandle checks that the applied batches contain one more claim than releases for the handle's holder, and equally
// many for every other claimant. Claims outside batches use different claimants.
func (s batchWrites) checkHandle(a *responseBody) *mismatch {
	given := map[string]int{}
	for _, o := range s.lines {
		step := 0
		if s.applied[o.parent] {
			step = map[workload.Kind]int{workload.Claim: 1, workload.Release: -1}[o.Kind]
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
