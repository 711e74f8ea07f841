//go:build boards

package dashboards_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"

	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestLag_RemainsSmallInACutWithRelay(t *testing.T) {
	w := live(t)
	s := watch(t, w)
	shown := w.cutUnderLoad(t, func() { s.lasts(t, `min(pangea_peer_silent_seconds{region="eu",peer="us"}) > 30`) })
	s.agrees(t, shown)
	s.agreesOnWrites(t, shown)
	limit, most := 2*w.Topology.Relay.AfterUnreachableFor.Seconds(), 0.0
	for _, snapshot := range shown {
		for _, l := range snapshot.Links {
			if l.LagSeconds != nil {
				most = max(most, *l.LagSeconds)
			}
		}
	}
	t.Logf("the console has shown a lag of at most %.1f s", most)
	if most >= limit {
		t.Errorf("want less than %.0f s", limit)
	}
	if l := way(shown[len(shown)-1], "us", "eu"); !l.Relayed || l.ViaRegion != "ap" || l.SourceUnreachable {
		t.Errorf("the link is %+v, want it relayed by ap", l)
	}
	if alerts := s.samples(t, `ALERTS{alertname="PangeaBehind"}`); len(alerts) > 0 {
		t.Errorf("the alert was pending or firing: %v", alerts)
	}
}

func TestLag_FiresTheAlertInACutWithoutRelay(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, "us", "eu", "ap")
	stacktest.EditTopology(t, root, func(top *topology.Topology) { top.Relay.Enabled = false })
	w := liveIn(t, root)
	s := watch(t, w)
	shown := w.cutUnderLoad(t, func() { s.lasts(t, `ALERTS{alertname="PangeaBehind",alertstate="firing",region="eu",origin="us"}`) })
	s.agrees(t, shown)
	if l := way(shown[len(shown)-1], "us", "eu"); l.Relayed || l.SourceUnreachable || *l.LagSeconds < 60 || l.UnappliedWrites == 0 {
		t.Errorf("the link is %+v, want writes that are missing for over a minute", l)
	}
}

// cutUnderLoad returns what the console has shown while us and eu were cut apart.
func (w *world) cutUnderLoad(t *testing.T, wait func()) (shown []console.Snapshot) {
	t.Helper()
	loading, stop := context.WithCancel(t.Context())
	done := w.load(t, loading)
	defer func() { stop(); <-done }()
	w.during(t, w.fault(t, w.partition, "us", "eu"), func() {
		end := w.record(t)
		wait()
		shown = end()
	})
	if len(shown) == 0 {
		t.Fatal("the console has shown nothing")
	}
	return shown
}

// record keeps the console's snapshots until end is called.
func (w *world) record(t *testing.T) (end func() []console.Snapshot) {
	t.Helper()
	resp, err := http.Get("http://" + w.Topology.Regions[0].Router + "/console/events")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })
	all := make(chan []console.Snapshot, 1)
	go func() {
		var shown []console.Snapshot
		for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
			var s console.Snapshot
			if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok && json.Unmarshal([]byte(data), &s) == nil && !s.At.IsZero() {
				shown = append(shown, s)
			}
		}
		all <- shown
	}()
	return func() []console.Snapshot {
		resp.Body.Close()
		return <-all
	}
}

func way(s console.Snapshot, from, to string) console.Link {
	return s.Links[slices.IndexFunc(s.Links, func(l console.Link) bool { return l.From == from && l.To == to })]
}

// lasts is until for what takes minutes.
func (s *server) lasts(t *testing.T, expr string) {
	t.Helper()
	regiontest.Eventually(t, 3*time.Minute, func() string {
		if len(s.samples(t, fmt.Sprintf("(%s)", expr))) == 0 {
			return "never " + expr
		}
		return ""
	})
}

// samples returns what was stored of a series, or what an expression in brackets was each second, in the last five minutes.
func (s *server) samples(t *testing.T, of string) model.Matrix {
	t.Helper()
	span := "[5m]"
	if strings.HasPrefix(of, "(") {
		span = "[5m:1s]"
	}
	value, _, _, err := s.Query(t.Context(), of+span, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return value.(model.Matrix)
}

// agrees holds each lag that Prometheus has scraped against the snapshots before and after it. Between them a lag
// may rise by the time that passes, and fall to nothing and rise again.
func (s *server) agrees(t *testing.T, shown []console.Snapshot) {
	t.Helper()
	const slack = 1.0 // seconds between request and response
	compared, worst := 0, 0.0
	for _, series := range s.samples(t, "pangea_lag_seconds") {
		from, to := string(series.Metric["origin"]), string(series.Metric["region"])
		for _, p := range series.Values {
			i := slices.IndexFunc(shown, func(s console.Snapshot) bool { return s.At.After(p.Timestamp.Time()) })
			if i < 1 {
				continue
			}
			before, after := way(shown[i-1], from, to).LagSeconds, way(shown[i], from, to).LagSeconds
			if before == nil || after == nil {
				continue
			}
			most, least := *before+p.Timestamp.Time().Sub(shown[i-1].At).Seconds(), *after-shown[i].At.Sub(p.Timestamp.Time()).Seconds()
			off := math.Max(float64(p.Value)-most, least-float64(p.Value))
			if compared, worst = compared+1, max(worst, off); off > slack {
				t.Errorf("%s to %s at %s: Prometheus has %.1f s, the console %.1f s before and %.1f s after", from, to, p.Timestamp.Time(), p.Value, *before, *after)
			}
		}
	}
	if t.Logf("%d samples of Prometheus are within %.2f s of the console", compared, worst); compared < 24 {
		t.Error("want four of each link at least")
	}
}

// agreesOnWrites holds the mean of each region's rate of writes against what Prometheus has counted in the same seconds.
func (s *server) agreesOnWrites(t *testing.T, shown []console.Snapshot) {
	t.Helper()
	shown = shown[len(shown)/2:] // the load has begun long before
	end, span := shown[len(shown)-1].At, shown[len(shown)-1].At.Sub(shown[0].At)
	for i, r := range shown[0].Regions {
		mean := 0.0
		for _, snapshot := range shown {
			if rate := snapshot.Regions[i].Writes.Rate; rate != nil {
				mean += *rate / float64(len(shown))
			}
		}
		value, _, _, err := s.Query(t.Context(), fmt.Sprintf(`sum(rate(pangea_committed_events_total{region=%q}[%dms]))`, r.Name, span.Milliseconds()), end)
		if err != nil || len(value.(model.Vector)) != 1 {
			t.Fatalf("Prometheus has %v, %v", value, err)
		}
		counted := float64(value.(model.Vector)[0].Value)
		if t.Logf("%s: %.1f writes/s in the console, %.1f in Prometheus", r.Name, mean, counted); counted == 0 || math.Abs(mean/counted-1) > 0.25 {
			t.Error("want them within a quarter")
		}
	}
}
