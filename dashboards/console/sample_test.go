package console

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
)

// TestSamples_AreNotAveragedOverAGap: after a pause, or a restart, rates begin anew.
func TestSamples_AreNotAveragedOverAGap(t *testing.T) {
	begun := time.Now()
	type step struct {
		second    int
		committed float64
	}
	cases := []struct {
		steps []step
		want  *float64 // writes per second after the last step
	}{
		{[]step{{0, 100}}, nil},
		{[]step{{0, 100}, {1, 110}, {2, 130}}, new(15.0)},
		{[]step{{0, 0}, {1, 1000}, {5, 1010}, {6, 1020}}, new(4.0)},
		{[]step{{0, 100}, {60, 700}}, nil},
		{[]step{{0, 100}, {60, 700}, {61, 705}}, new(5.0)},
		{[]step{{0, 100}, {1, 3}}, nil},
	}
	for i, c := range cases {
		var s metricsSampleWindow
		for _, step := range c.steps {
			s.add(metricsSample{at: begun.Add(time.Duration(step.second) * time.Second), committedWrites: step.committed}, 5*time.Second)
		}
		var r Region
		s.fillTrafficStats(&r)
		if got := r.Writes.Rate; (got == nil) != (c.want == nil) || got != nil && *got != *c.want {
			t.Errorf("case %d: got %v, want %v", i, show(got), show(c.want))
		}
	}
}

func TestSamples_GiveTheCacheHitRateOfTheWindow(t *testing.T) {
	for name, c := range map[string]struct {
		first, last string
		wantRate    any
		wantCold    bool
	}{
		"hits and misses": {cacheMetrics(100, 100, 1), cacheMetrics(130, 110, 0), 0.75, false},
		"only misses":     {cacheMetrics(100, 100, 0), cacheMetrics(100, 110, 1), 0.0, true},
		"no lookups":      {cacheMetrics(100, 100, 0), cacheMetrics(100, 100, 0), "unknown", false},
		"a restart":       {cacheMetrics(100, 0, 0), cacheMetrics(0, 100, 0), "unknown", false},
		"an older build":  {"", "", "unknown", false},
	} {
		var window metricsSampleWindow
		for second, text := range []string{c.first, c.last} {
			sample, err := parseMetricsSample(time.Unix(int64(second), 0), strings.NewReader(text))
			if err != nil {
				t.Fatal(err)
			}
			window.add(sample, 5*time.Second)
		}
		var r Region
		window.fillTrafficStats(&r)
		if got := show(r.CacheHitRate); got != c.wantRate || r.DataIsCold != c.wantCold {
			t.Errorf("%s: got rate %v and cold %v, want %v and %v", name, got, r.DataIsCold, c.wantRate, c.wantCold)
		}
	}
}

func cacheMetrics(hits, misses, cold int) string {
	return fmt.Sprintf(`# TYPE pangea_cache_hits_total counter
pangea_cache_hits_total %d
# TYPE pangea_cache_misses_total counter
pangea_cache_misses_total %d
# TYPE pangea_data_cold gauge
pangea_data_cold %d
`, hits, misses, cold)
}

func show(v *float64) any {
	if v == nil {
		return "unknown"
	}
	return *v
}

// TestSide_IsBounded: a value is cut between runes, a short one is whole.
func TestSide_IsBounded(t *testing.T) {
	for _, value := range []string{`"short"`, `"` + strings.Repeat("ü", 1000) + `"`, `"a` + strings.Repeat("ü", 1000) + `"`, `"` + strings.Repeat("语", 90) + `"`} {
		got := truncate(value)
		if len(value) <= maxValueBytesShown && got != value {
			t.Errorf("%s became %s", value, got)
		}
		if beginning, cut := strings.CutSuffix(got, "…"); len(beginning) > maxValueBytesShown || !utf8.ValidString(got) || cut != (len(value) > maxValueBytesShown) || !strings.HasPrefix(value, beginning) {
			t.Errorf("%.20s…: got %q, want its beginning, of at most %d bytes", value, got, maxValueBytesShown)
		}
	}
}

// TestComparer_WaitsOnlyForRespondingRegions: a region that took a scan's whole time, and did not
// respond, does not make the next comparison late, and a slow one not for ever.
func TestComparer_WaitsOnlyForRespondingRegions(t *testing.T) {
	for took, want := range map[time.Duration]time.Duration{0: 3 * time.Second, time.Second: 10 * time.Second, time.Minute: 5 * time.Minute} {
		at := time.Now()
		c := &convergenceChecker{minInterval: 3 * time.Second, maxInterval: 5 * time.Minute, pendingResult: make(chan comparisonResult, 1)}
		c.pendingResult <- comparisonResult{Convergence{At: at}, took}
		c.latestResultAndStartIfDue(context.Background(), nil, false)
		if got := c.nextRun.Sub(at); got != want {
			t.Errorf("after %v: due in %v, want %v", took, got, want)
		}
	}
	c := &convergenceChecker{pollers: []*regionPoller{{}, {}}} // to ask one of them would panic
	got := c.compare(context.Background(), digestComparison{}, []bool{false, false}, false)
	if got.took != 0 || got.convergence.Verdict != VerdictUnknown {
		t.Errorf("nobody responds: got %v after %v, want unknown after no time", got.convergence.Verdict, got.took)
	}
}

// Only a write that was replaced or removed on purpose is not lost.
func TestSample_CountsEveryVerdictOfALostWrite(t *testing.T) {
	for _, v := range crdt.Verdicts() {
		text := "# TYPE pangea_verdicts_total counter\npangea_verdicts_total{verdict=\"" + v.String() + "\"} 1\n"
		s, err := parseMetricsSample(time.Now(), strings.NewReader(text))
		if lost := v != crdt.Superseded && v != crdt.Removed; err != nil || (s.lostWrites == 1) != lost {
			t.Errorf("%s counts as %v lost writes (%v)", v, s.lostWrites, err)
		}
	}
}
