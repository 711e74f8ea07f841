package store_test

import (
	"context"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/store"
)

// Who takes no more of a snapshot does not wait for the rest of its table: here for an hour.
func TestSnapshot_EndsWithWhoTakesIt(t *testing.T) {
	dsn := database(t)
	s, _ := openAt(t, dsn, 1<<16)
	exec(t, dsn, `insert into profile select key, repeat('x', 100000), 1, 'us', 1, 1 from unnest(array['a', 'b', 'c', 'd']) key`)
	exec(t, dsn, `create function slow(key text) returns bool language plpgsql as
		$$ begin perform pg_sleep(case key when 'c' then 3600 else 0 end); return true; end $$`)
	exec(t, dsn, "alter table profile rename to fast")
	exec(t, dsn, "create view profile as select * from fast where slow(key)")
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	err := s.Snapshot(ctx, func(snapshot *store.Snapshot) error {
		for row, err := range snapshot.Rows() {
			if row.Key != "a" || err != nil {
				t.Errorf("the first row is %q, %v", row.Key, err)
			}
			break
		}
		return ctx.Err()
	})
	if err != nil {
		t.Error(err)
	}
}
