package store_test

import (
	"fmt"
	"testing"
)

// The plan depends on the size that the table has at the first read.
func TestLifecycles_AreReadByKeyWithoutStatistics(t *testing.T) {
	t.Parallel()
	for _, size := range []int{100, 2000, 20_000} {
		dsn := database(t)
		_, session := openAt(t, dsn, 0)
		exec(t, dsn, fmt.Sprintf("insert into life select 'counter', i, 'expires', '2999-01-01T00:00:00.000Z', 1, 'eu', 1, i from generate_series(1, %d) i", size))
		if n, err := session.LifecycleEntriesRead(t.Context(), "7", "50", "7"); n != 2 || err != nil {
			t.Errorf("read %d of %d index entries, %v; want 2", n, size, err)
		}
	}
}
