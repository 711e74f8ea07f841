package regiontest

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
)

func (w *World) CutLink(t testing.TB, a, b string, d links.Direction, m links.PartitionMode) {
	t.Helper()
	must(t, w.Links.Partition(t.Context(), a, b, d, m))
}

func (w *World) Heal(t testing.TB, a, b string) {
	t.Helper()
	must(t, w.Links.Heal(t.Context(), a, b))
}

func (w *World) HealAll(t testing.TB) {
	t.Helper()
	for i, a := range w.RegionNames() {
		for _, b := range w.RegionNames()[:i] {
			w.Heal(t, a, b)
		}
	}
}

// SetRTT sets the round-trip time between regions a and b.
func (w *World) SetRTT(t testing.TB, a, b string, rtt time.Duration) {
	t.Helper()
	must(t, w.Links.SetLatency(t.Context(), a, b, rtt, 0))
}
