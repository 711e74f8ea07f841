package writer_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestWriter_StopsOnABrokenInvariant(t *testing.T) {
	t.Parallel()
	r := &rig{dsn: newDatabase(t)}
	r.store, r.tracker, r.writer = r.open(t, r.dsn, nil)
	r.start(t, r.writer)()
	number(t, r.sql(t), `insert into positions (origin, stored, checksum, applied, ordinal) select 'eu', 3, checksum, 5, 5 from log_head returning 1`)

	_, tracker, w := r.open(t, r.dsn, nil)
	ctx, cancel := context.WithTimeout(t.Context(), regiontest.Timeout)
	defer cancel()
	if err := w.Run(ctx); !errors.Is(err, recovery.ErrInvariant) || !strings.Contains(err.Error(), "eu is applied up to entry 5, but stored only up to 3") {
		t.Errorf("the writer ended with %v, want ErrInvariant with both positions", err)
	}
	if tracker.Local() != nil {
		t.Error("the damaged positions were published")
	}
}
