//go:build records

package node_test

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// One client claims 100,000 handles of all owners in us, one plain batch after another, over the round trips of the
// default topology.yaml. PANGEA_HANDLES sets another number.
func TestBatch_ClaimsHandlesAtScale(t *testing.T) {
	total, err := strconv.Atoi(cmp.Or(os.Getenv("PANGEA_HANDLES"), "100000"))
	if err != nil {
		t.Fatalf("PANGEA_HANDLES: %v", err)
	}
	for _, batchSize := range []int{1000, 100_000} {
		t.Run(fmt.Sprintf("batches of %d", batchSize), func(t *testing.T) { timeClaims(t, total, batchSize) })
	}
}

func timeClaims(t *testing.T, total, batchSize int) {
	w := regiontest.New(t, regiontest.Options{RTT: 150 * time.Millisecond})
	w.SetRTT(t, "us", "eu", 80*time.Millisecond)
	w.SetRTT(t, "eu", "ap", 120*time.Millisecond)
	waitAgreed(t, w, w.Topology.Handles)
	start := time.Now()
	for first := 0; first < total; first += batchSize {
		var lines strings.Builder
		for i := first; i < min(first+batchSize, total); i++ {
			lines.WriteString(claimLine(fmt.Sprint("name", i), fmt.Sprint("user:name", i)))
		}
		w.OK(t, "us", "POST", "/batch", lines.String(), "Prefer", "wait=30")
	}
	elapsed := time.Since(start)
	t.Logf("%d handles in %s: %.0f a second", total, elapsed.Round(time.Millisecond), float64(total)/elapsed.Seconds())
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if got := w.QueryInt(t, name, "select count(*) from handle where claimant = 'user:' || name"); got != int64(total) {
			t.Errorf("%s has %d handles with the right claimant, want %d", name, got, total)
		}
	}
}
