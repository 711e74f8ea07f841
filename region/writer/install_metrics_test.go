package writer_test

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
)

func TestInstall_CountsLostWritesInTheMetrics(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	r, donor := newRig(t, func(c *writer.Config) {
		c.Registerer, c.Now = reg, func() time.Time { return time.Now().Add(-time.Second) }
	}), newDonor(t)
	for _, w := range []*writer.Writer{r.writer, donor.writer} {
		if _, err := w.Do(t.Context(), region.Write{Op: region.PutProfile, Key: "k", Value: "1"}); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.join(t, donor.snapshot(t)); err != nil {
		t.Fatal(err)
	}
	families, err := reg.Gather()
	lost := 0.0
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if scrape.Label(m, "verdict") == "concurrent" {
				lost += m.GetCounter().GetValue()
			}
		}
	}
	if listed := number(t, r.sql(t), "select count(*) from conflicts"); err != nil || listed != 1 || lost != 1 {
		t.Errorf("%d writes are listed as lost, and the metrics count %v (%v), want 1 each", listed, lost, err)
	}
}
