package store_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

func TestPrefetch_SharesQueriesIfTheirOverheadIsHigh(t *testing.T) {
	t.Parallel()
	accesses := make([]state.Access, 128)
	for i := range accesses {
		accesses[i].Ref = region.Ref{Class: region.Handle, Key: fmt.Sprint(i)}
	}
	for overhead, want := range map[time.Duration]struct{ least, most int64 }{0: {8, 128}, time.Second: {1, 3}} {
		s, _ := openAt(t, database(t), 1<<16)
		s.AssumeColdData(overhead)
		before := s.PoolQueries()
		s.Prefetch(t.Context(), true, func() []state.Access { return accesses })
		if n := s.PoolQueries() - before; n < want.least || n > want.most {
			t.Errorf("with an overhead of %v, the prefetch took %d queries, want %+v", overhead, n, want)
		}
	}
}
