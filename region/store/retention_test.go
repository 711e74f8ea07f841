package store_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// A partition that is in use is left, and so are those after it.
func TestDropBelow_LeavesNoHole(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 2)
	log := entries(eu, make([]int, 9)...)
	save(t, session, log)
	apply(t, session, log, 9)
	db := begin(t, dsn)
	if _, err := db.ExecContext(t.Context(), "lock table entry_eu_2 in access share mode"); err != nil {
		t.Fatal(err)
	}
	if n, err := s.DropLogPartitionsBelow(t.Context(), eu, 9, false); err == nil || n != 1 {
		t.Errorf("dropped %d, %v; want 1 and an error", n, err)
	}
	wantLog(t, s, eu, 2, log[1:])
	wantFloors(t, s, "eu=2,us=1")
	_ = db.Rollback()
	wantDropped(t, s, eu, 9, false, 3)
	wantLog(t, s, eu, 8, log[7:])
}

// After a restore the caller may still count on what the former database had applied (I4).
func TestRetention_KeepsWhatIsNotApplied(t *testing.T) {
	s, session := openAt(t, database(t), 2)
	log := entries(eu, make([]int, 9)...)
	save(t, session, log)
	apply(t, session, log, 4)
	wantDropped(t, s, eu, 10, true, 2)
	if n, err := s.DeleteOldLogEntries(t.Context(), eu, 10, time.Now(), time.Now(), 100); n != 1 || err != nil {
		t.Errorf("deleted %d entries, %v; want 1", n, err)
	}
	wantLog(t, s, eu, 5, log[4:])
}

// apply records that the first entries of another region's log, which is saved, are applied.
func apply(t *testing.T, s *store.Session, log []*region.Entry, applied uint64) {
	t.Helper()
	c, origin := commitOf(log), log[0].Origin
	c.ReceivedEntries = nil
	p := c.Positions[origin]
	p.Applied, p.Ordinal = applied, applied
	c.Positions[origin] = p
	if err := s.Commit(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func wantDropped(t *testing.T, s *store.Store, log crdt.Origin, keep uint64, ended bool, want int) {
	t.Helper()
	if n, err := s.DropLogPartitionsBelow(t.Context(), log, keep, ended); err != nil || n != want {
		t.Errorf("%s below %d: dropped %d, %v; want %d", log, keep, n, err, want)
	}
}
