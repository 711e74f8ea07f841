package writer_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A region starts with removed fields, long texts and prefixes to pin, as after a peer was away for a day. Postgres has no
// statistics of the tables. All of it is done, and meanwhile no write waits for it.
func TestGarbageCollection_DelaysNoClient(t *testing.T) {
	tier.Full(t)
	const fields, runs, prefixes = 60_000, 60_000, 2000
	r := &rig{dsn: newDatabase(t), editable: time.Second}
	open := func() (stop func()) {
		r.store, r.tracker, r.writer = r.open(t, r.dsn, nil)
		return r.start(t, r.writer)
	}
	stop := open()
	r.write(t)
	stop()
	db := r.sql(t)
	for _, insert := range []string{
		fmt.Sprintf(`insert into prefs_field (key, field, stamp, origin, seq, ordinal) select i / 1000, i %% 1000, i, 'us', 1, 1 from generate_series(0, %d - 1) i`, fields),
		fmt.Sprintf(`insert into text_run (key, place, origin, letter, value, seq, seen)
			select text, i * 1000000::bigint, case when i > 0 then 'us' else '' end, 2 * i, case when i > 0 then 'x' else '' end, sign(i), case when i %% 50 = 0 then '' end
			from generate_series(1, 5) text, generate_series(0, %d) i`, runs),
	} {
		if _, err := db.Exec(t.Context(), insert); err != nil {
			t.Fatal(err)
		}
	}
	defer open()()
	pins := region.Pins{}
	for i := range prefixes {
		pins[fmt.Sprintf("customer%d:", i)] = "us"
	}
	r.tracker.SetMembership(region.World{Regions: []string{"us"}, Digest: "pinned", Pins: pins})

	const noticeable = 250 * time.Millisecond
	late := time.Duration(0) // by how much writes took longer than that, in all
	regiontest.Eventually(t, 2*time.Minute, func() string {
		for range 20 {
			begun := time.Now()
			r.write(t)
			late += max(0, time.Since(begun)-noticeable)
		}
		left := number(t, db, "select count(*) from prefs") - fields/1000
		open := number(t, db, "select count(*) from text_run where letter > 0 and seen is not null")
		if pinned := number(t, db, "select count(*) from pin"); left > 0 || open > 0 || pinned < prefixes {
			return fmt.Sprintf("%d removed fields are left, %d runs of texts, and %d prefixes", left, open, prefixes-pinned)
		}
		return ""
	})
	if late > time.Second {
		tier.MissedTarget(t, "writes waited for %s in all, beside the first %s of each", late, noticeable)
	}
}
