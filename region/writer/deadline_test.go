package writer_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// expireInFirstSlice performs a batch of two slices, each of which takes the given time. Its deadline passes during the first.
func expireInFirstSlice(t *testing.T, slice time.Duration) []error {
	r := newRig(t, func(c *writer.Config) { c.MaxRowsPerSlice = 50 })
	r.write(t)
	db := r.sql(t)
	_, err := db.Exec(t.Context(), fmt.Sprintf(`
		create function delay() returns trigger language plpgsql as $$ begin perform pg_sleep(%f); return null; end $$;
		create trigger delay after update on counter for each row execute function delay()`, slice.Seconds()))
	fatal(t, err)
	ctx, expire := context.WithCancel(t.Context())
	defer expire()
	ended := make(chan []error, 1)
	go func() {
		_, errs := r.writer.DoAll(cancelAsDeadline{ctx}, increments(100))
		ended <- errs
	}()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if len(ended) == 0 && number(t, db, "select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'") == 0 {
			return "the first slice has not begun"
		}
		return ""
	})
	expire()
	return <-ended
}

func TestDoAll_OutlivesADeadlineInItsFirstSlice(t *testing.T) {
	t.Parallel()
	if err := errors.Join(expireInFirstSlice(t, 300*time.Millisecond)...); err != nil {
		t.Errorf("the batch failed: %.200v", err)
	}
}

func TestDoAll_TimesOutIfItsFirstSliceStalls(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	errs := expireInFirstSlice(t, 9*time.Second)
	if first, last := errs[0], errs[99]; !errors.Is(first, region.ErrUnknownOutcome) || !errors.Is(last, region.ErrUnavailable) {
		t.Errorf("the first write got %v, and the last %v", first, last)
	}
}
