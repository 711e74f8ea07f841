package writer_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// together queues writes and an entry of eu for the same transaction. It returns the results of the writes and of the
// delivery.
func (r *rig) together(t *testing.T, eu *remote, writes ...region.Write) (results []region.Result, refused []error, delivered error) {
	t.Helper()
	r.write(t)
	deliver(t, r.writer, eu.entry(nil)) // The next merge waits for a local write, or for MinMergeInterval.
	done := r.writer.QueueDelivery(t.Context(), eu.entry(nil))
	results, refused = r.writer.DoAll(t.Context(), writes)
	return results, refused, <-done
}

func slowly(c *writer.Config) { c.MinMergeInterval = 5 * time.Second }

// What has arrived is stored in the transaction of the next local write, which depends on it.
func TestTogether_OneTransaction(t *testing.T) {
	t.Parallel()
	r, eu := newRig(t, slowly), newRemote("eu")
	results, errs, err := r.together(t, eu, incr("a"))
	if err != nil || errs[0] != nil {
		t.Fatal(err, errs)
	}
	if got := results[0]; got.Value != "4" || got.Vector[eu.origin] != 2 {
		t.Errorf("returned %s at %s, want 4 at eu=2,us=2", got.Value, got.Vector)
	}
	if n := number(t, r.sql(t), "select count(distinct xmin::text) from entry where seq = 2"); n != 1 {
		t.Errorf("the entries were stored in %d transactions", n)
	}
	var payload []byte
	if err := r.sql(t).QueryRow(t.Context(), "select payload from entry where origin = 'us' and seq = 2").Scan(&payload); err != nil {
		t.Fatal(err)
	}
	if e, err := region.Decode(payload); err != nil || e.Deps[eu.origin] != 2 {
		t.Errorf("the write depends on %+v (%v), want eu=2", e, err)
	}
}

// A write that the database refuses does not keep out what has arrived.
func TestTogether_ARefusedWrite(t *testing.T) {
	t.Parallel()
	r := newRig(t, slowly)
	if _, err := r.sql(t).Exec(t.Context(), `alter table profile add check (value <> '"bad"')`); err != nil {
		t.Fatal(err)
	}
	bad := region.Write{Op: region.PutProfile, Key: "a", Value: `"bad"`}
	results, errs, err := r.together(t, newRemote("eu"), bad, incr("a"))
	if err != nil || !errors.Is(errs[0], region.ErrRejected) || errs[1] != nil || results[1].Value != "4" {
		t.Errorf("delivered: %v, written: %v, counter %s", err, errs, results[1].Value)
	}
}

// An entry that the database refuses does not keep out local writes.
func TestTogether_ARefusedEntry(t *testing.T) {
	t.Parallel()
	r := newRig(t, slowly)
	if _, err := r.sql(t).Exec(t.Context(), "alter table counter add check (origin <> 'eu' or p < 2)"); err != nil {
		t.Fatal(err)
	}
	eu := newRemote("eu")
	results, errs, err := r.together(t, eu, incr("a"))
	if err == nil || errs[0] != nil || results[0].Value != "3" {
		t.Errorf("delivered: %v, written: %v, counter %s, want 3", err, errs, results[0].Value)
	}
	if v := r.tracker.Vector(); v[eu.origin] != 1 || v[crdt.Origin{Region: "us", Epoch: 1}] != 2 {
		t.Errorf("applied %s, want eu=1,us=2", v)
	}
}

// While a table is locked, writer and merge wait for it once each: after more than position.ReportTimeout in one step
// the region would have to verify its log again.
func TestTogether_ALockedTable(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r, eu := newRig(t, slowly), newRemote("eu")
	r.write(t)
	deliver(t, r.writer, eu.entry(nil))
	tx, err := r.sql(t).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	if _, err := tx.Exec(t.Context(), "lock table counter in access exclusive mode"); err != nil {
		t.Fatal(err)
	}
	done, begun := r.writer.QueueDelivery(t.Context(), eu.entry(nil)), time.Now()
	_, err = r.writer.Do(t.Context(), incr("a"))
	if delivered := <-done; err == nil || delivered == nil || time.Since(begun) >= position.ReportTimeout {
		t.Errorf("after %v: written: %v, delivered: %v", time.Since(begun), err, delivered)
	}
}
