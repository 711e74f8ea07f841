package state

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

func TestRules_EveryClassHasThem(t *testing.T) {
	for _, c := range region.Classes() {
		if rulesOf(c) == nil {
			t.Errorf("rulesOf lacks %s", c)
		}
	}
}

// A join writes nothing if Len is 0.
func TestRows_LenCountsEveryClass(t *testing.T) {
	for op := range region.Op(255) {
		if op == region.RemoveOrphanedExpiry { // it needs only the lifecycle
			continue
		}
		rows := NewRows()
		rows.AddWriteReads(&region.Write{Op: op, RecordClass: region.Profile, Key: "k", Fields: []region.Field{{Name: "f"}}, BatchWrites: []region.Write{{Op: region.PutProfile}}})
		if rows.Lifecycles = nil; rows.Len() == 0 {
			t.Errorf("Len lacks the rows of %s", op.Class())
		}
	}
}

// endless lists as many members of each record as it is asked for.
type endless struct{ MemberLister }

func (endless) LiveMembers([]region.Ref, int, int, func(*Row)) error { return nil }

func (endless) FirstMembers(most map[region.Ref]int) (map[region.Ref][]string, error) {
	names := map[region.Ref][]string{}
	for ref, n := range most {
		for i := range n {
			names[ref] = append(names[ref], strconv.Itoa(i))
		}
	}
	return names, nil
}

// Conditional writes to many deleted records share the hidden rows that a transaction reads.
func TestRows_ATxSearchesBoundedHiddenRows(t *testing.T) {
	for records, want := range map[int]int{1: maxScannedRowsPerRecord, 250: maxScannedRowsPerTx} {
		rows := NewRows()
		for i := range records {
			w := &region.Write{Op: region.PatchPrefs, Key: strconv.Itoa(i), MustExist: true}
			rows.AddWriteReads(w)
			rows.lifecycle(region.Ref{Class: region.Prefs, Key: w.Key}).softDeleteUpTo(crdt.Vector{{Region: "us"}: 1})
			rows.Context.Now = time.Now()
			rows.AddExpiryReads(w)
		}
		if err := rows.AddRequestedMembersToReadSet(endless{}); err != nil || len(rows.Prefs) != want {
			t.Errorf("%d records: the transaction reads %d rows, want %d: %v", records, len(rows.Prefs), want, err)
		}
		if _, later := errors.AsType[*region.RetryLaterError](hiddenOnly(rows)); !later {
			t.Errorf("%d records: one whose rows were not all read does not get RetryLaterError", records)
		}
	}
}

func hiddenOnly(rows *Rows) error {
	return NewTx("eu", rows).checkHasLiveMember(region.Ref{Class: region.Prefs, Key: "0"}, func(Member) (stored, left bool) { return true, false })
}
