package writer_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Two fields are removed, one of them while the clock is an hour ahead. Its tombstone stays: or
// the next writes to fields that are not there would be an hour ahead too, long after the clock
// is right. The other goes, and whoever sets that field again beats it where it is kept, though
// the clock was set back meanwhile.
func TestTombstone_IsCollectedOnceItIsPast(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	clock := func(c *writer.Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}
	r := &rig{dsn: newDatabase(t)}
	r.store, r.tracker, r.writer = r.open(t, r.dsn, clock)
	stop := r.start(t, r.writer)
	set := func(by time.Duration, name, value string) {
		t.Helper()
		ahead.Store(int64(by))
		field := region.Field{Name: name, Value: value, Null: value == ""}
		if _, err := r.writer.Do(t.Context(), region.Write{Op: region.PatchPrefs, Key: "k", Fields: []region.Field{field}}); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"early", "past", "stays"} {
		set(0, name, "1")
	}
	set(time.Hour, "early", "")
	set(0, "past", "")
	db := r.sql(t)
	removed := number(t, db, "select stamp from prefs where field = 'past'")
	stop()
	ahead.Store(int64(time.Hour)) // and the region is the only one to take that for the time

	r.store, r.tracker, r.writer = r.open(t, r.dsn, clock) // which looks for tombstones at its start
	r.run(t, r.writer)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if n := number(t, db, "select count(*) from prefs where field = 'past'"); n > 0 {
			return "the tombstone that is past is still there"
		}
		return ""
	})
	if n := number(t, db, "select count(*) from prefs where field = 'early'"); n != 1 {
		t.Error("the tombstone that is an hour ahead is gone")
	}
	set(-time.Hour, "past", "2")
	if again := number(t, db, "select stamp from prefs where field = 'past'"); again <= removed || again > int64(crdt.StampAt(time.Now().Add(time.Second))) {
		t.Errorf("the field is set again with stamp %d, and was removed with %d", again, removed)
	}
}
