package writer_test

import (
	"testing"

	"github.com/pangea-db/pangea/region"
)

// The response for an idempotency key is stored atomically with its write, so a failed write that is retried takes
// effect once (I1).
func TestWriter_AKeyIsStoredWithItsWrite(t *testing.T) {
	r := newRig(t, nil)
	conn := r.sql(t)
	write := incr("a")
	write.Idempotency = region.Idempotency{Key: "k", Hash: region.Checksum{1}}
	if _, err := conn.Exec(t.Context(), "alter table idempotency add constraint refused check (key <> 'k')"); err != nil {
		t.Fatal(err)
	}
	if _, err := r.writer.Do(t.Context(), write); err == nil {
		t.Error("a write is acknowledged, and its key is not stored")
	}
	if _, err := conn.Exec(t.Context(), "alter table idempotency drop constraint refused"); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := r.writer.Do(t.Context(), write); err != nil {
			t.Fatal(err)
		}
	}
	if got := number(t, conn, "select value from counter_value where key = 'a'"); got != 1 {
		t.Errorf("the write was made %d times", got)
	}
}
