//go:build records

package store_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The set of a hundred is counted for each read, so the million is also compared with a thousand, whose size is cached.
func TestTagPage_TakesAtMostTwiceAsLongAtScale(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 0)
	sizes := []int{100, 1000, 1_000_000}
	timeRead := func(size int, q region.TagQuery, wantSize int) time.Duration {
		begin := time.Now()
		item, err := s.TagPage(t.Context(), fmt.Sprint(size), q)
		if err != nil || item.Size != wantSize || len(item.Members) != q.Limit+len(q.Has) {
			t.Fatalf("%+v in the set of %d: %s, %v", q, size, describeSet(item), err)
		}
		return time.Since(begin)
	}
	for _, size := range sizes {
		exec(t, dsn, "insert into tags select $1::int, 'user' || to_char(i, 'fm0000000'), 'eu', i, 1 from generate_series(1, $1::int) i", size)
		t.Logf("the first count of %d tags took %s", size, timeRead(size, region.TagQuery{}, size))
	}
	exec(t, dsn, "analyze tags")
	for i, name := range []string{"page", "descending page", "has", "size"} {
		took := map[int][]time.Duration{}
		for round := range 200 {
			for _, size := range sizes {
				// A write precedes each read, so that the size cannot come from a cache that writes invalidate.
				mustCommit(t, session, region.Write{Op: []region.Op{region.AddTag, region.RemoveTag}[round%2], Key: fmt.Sprint(size), Member: "new"})
				tag := func(offset int) string { return fmt.Sprintf("user%07d", 1+offset+round*(size-50)/200) }
				queries := []region.TagQuery{{Limit: 50, After: tag(0)}, {Limit: 50, After: tag(50), Descending: true}, {Has: []string{tag(0)}}, {}}
				took[size] = append(took[size], timeRead(size, queries[i], size+1-round%2))
			}
		}
		var medians []time.Duration
		for _, size := range sizes {
			slices.Sort(took[size])
			medians = append(medians, took[size][len(took[size])/2])
		}
		t.Logf("%s: the medians in sets of %v are %v", name, sizes, medians)
		if medians[2] > 2*slices.Min(medians) {
			tier.MissedTarget(t, "%s takes more than twice as long in the largest set", name)
		}
	}
}

func TestSetSize_EqualsTheNumberOfTagsAtScale(t *testing.T) {
	for seed := range uint64(5) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkSetHistory(t, seed, 1000) })
	}
}
