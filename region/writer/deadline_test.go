package writer_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// expireInFirstSlice performs a batch of two slices. Its deadline passes during the first, which then stalls for the given time.
func expireInFirstSlice(t *testing.T, stall time.Duration) []error {
	r := newRig(t, func(c *writer.Config) { c.MaxRowsPerSlice = 50 })
	r.write(t)
	db := r.sql(t)
	_, err := db.Exec(t.Context(), `
		create function stall() returns trigger language plpgsql set lock_timeout = 0 as $$
			begin perform pg_advisory_xact_lock(7); return null; end $$;
		create trigger stall after update on counter for each row execute function stall();
		select pg_advisory_lock(7)`)
	fatal(t, err)
	ctx, expire := context.WithCancel(t.Context())
	defer expire()
	ended := make(chan []error, 1)
	go func() {
		_, errs := r.writer.DoAll(cancelAsDeadline{ctx}, increments(100))
		ended <- errs
	}()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if number(t, db, "select count(*) from pg_locks where pg_backend_pid() = any (pg_blocking_pids(pid))") == 0 {
			return "the first slice has not begun"
		}
		return ""
	})
	expire()
	defer db.Close(t.Context()) // This releases the lock.
	select {
	case errs := <-ended:
		return errs
	case <-time.After(stall):
		fatal(t, db.Close(t.Context()))
		return <-ended
	}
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
	errs := expireInFirstSlice(t, 15*time.Second)
	if first, last := errs[0], errs[99]; !errors.Is(first, region.ErrUnknownOutcome) || !errors.Is(last, region.ErrUnavailable) {
		t.Errorf("the first write got %v, and the last %v", first, last)
	}
}
