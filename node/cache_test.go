package node_test

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Each batch is so small that the peer could merge it like ordinary writes. Only its hint shows that it is bulk work.
func TestCache_LargeBatchesOfAPeerAreNotCached(t *testing.T) {
	t.Parallel()
	const batches, largeBatch, smallBatch = 5, 80, 10
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.OK(t, "us", "PUT", "/profile/first", "1") // This allocates the Bloom filter of the class.
	w.WaitConverged(t)
	cachedPerRecord := func(lines int) float64 {
		before := cachedBytes(t, w, "eu")
		for i := range batches {
			w.OK(t, "us", "POST", "/batch", numbered(lines, fmt.Sprintf(`{"op":"profile.put","key":"%d-%d-%%d","value":1}`, lines, i)))
			w.WaitConverged(t)
		}
		return (cachedBytes(t, w, "eu") - before) / float64(batches*lines)
	}
	if large, small := cachedPerRecord(largeBatch), cachedPerRecord(smallBatch); large > 50 || small < 150 {
		t.Errorf("the peer has cached %.0f bytes for a record of a large batch, and %.0f for one of a small batch", large, small)
	}
}

func cachedBytes(t *testing.T, w *regiontest.World, name string) float64 {
	sample := regexp.MustCompile(`(?m)^pangea_cache_bytes\S* (\S+)`).FindStringSubmatch(string(w.OK(t, name, "GET", "/metrics", "").Body))
	size, err := strconv.ParseFloat(sample[1], 64)
	if err != nil {
		t.Fatal(err)
	}
	return size
}
