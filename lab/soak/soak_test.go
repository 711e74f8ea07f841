package soak

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/tests/kit/reporttest"
)

// flawless is a run of which every claim holds.
func flawless() *load.Trial {
	flat := trend.Regression{Samples: 1000, SpanSeconds: 1200, Slope: 0.0005, SlopeLowerBound: -0.001, SlopeUpperBound: 0.002, DegreesOfFreedom: 300, HasConfidenceInterval: true}
	return &load.Trial{
		Load:         load.Load{Rate: 8000, Duration: 30 * time.Minute},
		AchievedRate: 8000, Writes: 8000 * 1800, DrainTime: time.Second,
		Links: []load.LinkStats{{
			Name: "us → eu", Lag: trend.Series{Regression: flat},
			VisibilityLag: meter.Distribution{Count: 1000, P50: 60 * time.Millisecond, P99: 120 * time.Millisecond},
		}},
		Processes: []load.ProcessUsage{
			{Name: "region-us", RSS: trend.Series{Summary: trend.Summary{Count: 1000, Median: 200e6}, Regression: flat}, PeakRSS: 250e6},
			{Name: "postgres-us", RSS: trend.Series{Summary: trend.Summary{Count: 1000, Median: 900e6}}, PeakRSS: 900e6},
		},
	}
}

func recordOf(t *load.Trial) *report.Record { return buildRecord(&findings{Trial: t}, 300e6) }

func TestClaims(t *testing.T) {
	reporttest.WantFailedClaims(t, recordOf(flawless()))
	reporttest.WantFailedClaims(t, buildRecord(&findings{Trial: flawless(), Difference: "they differ"}, 300e6), "all regions converge")
	for want, spoil := range map[string]func(*load.Trial){
		"every write is acknowledged":                                 func(t *load.Trial) { t.Failed = 1 },
		"98 % of 8000 writes/s are acknowledged":                      func(t *load.Trial) { t.AchievedRate = 7800 },
		"the lag of no link rises":                                    func(t *load.Trial) { t.Links[0].Lag.Regression.SlopeLowerBound = 0.0001 },
		"writes are visible elsewhere within 1 s (p50) and 3 s (p99)": func(t *load.Trial) { t.Links[0].VisibilityLag.P99 = 3 * time.Second },
		"all regions have all 2 s after the load":                     func(t *load.Trial) { t.DrainTime = -1 },
		"the memory of no region rises by more than 5 %":              func(t *load.Trial) { t.Processes[0].RSS.Regression.Slope = 1e4 },
		"a region takes at most 300 MB":                               func(t *load.Trial) { t.Processes[0].PeakRSS = 301e6 },
	} {
		found := flawless()
		spoil(found)
		reporttest.WantFailedClaims(t, recordOf(found), want)
	}
}

// What was not measured holds no claim.
func TestClaims_OfNothingAreBroken(t *testing.T) {
	reporttest.WantAllClaimsFailed(t, buildRecord(&findings{Users: 1, Difference: "they were not compared", Trial: &load.Trial{
		Load: flawless().Load, DrainTime: -1, Processes: []load.ProcessUsage{{Name: "region-us"}},
	}}, 300e6))
}

func TestClaims_WithUsers(t *testing.T) {
	const visible = "during the import, writes are visible within 1 s (p50) and 3 s (p99)"
	for _, c := range []struct {
		want  string
		spoil func(*findings)
	}{
		{"every read finds its record", func(f *findings) { f.Reads.Errors = map[string]uint64{"absent": 1} }},
		{"98 % of 8000 reads/s succeed", func(f *findings) { f.Reads.Reads = 7800 }},
		{"the import stores every row", func(f *findings) { f.Bulk.Found-- }},
		{"the import stores every row", func(f *findings) { f.Bulk.ImportError = "exit status 1" }},
		{"every expiring record is deleted", func(f *findings) { f.Bulk.Deleted-- }},
		{"every expiring record is deleted", func(f *findings) { f.Bulk.ExpiryError = "refused" }},
		{"the live heap rises by at most 5 %", func(f *findings) { f.Course[2].LiveHeapBytes = 106e6 }},
		{visible, func(f *findings) { f.Bulk.Period.VisibilityLag.P50 = time.Second }},
		{visible, func(f *findings) { f.Bulk.Period.VisibilityLag.TimedOut = 1 }},
	} {
		f := &findings{
			Course: slices.Repeat([]load.Period{{Resources: meter.Resources{LiveHeapBytes: 100e6}}}, 3),
			Trial:  flawless(), Users: 100, Reads: load.ResponseStats{Reads: 8000, Elapsed: time.Second},
			Bulk: bulkWork{Imported: 9, Found: 9, Sessions: 5, Deleted: 5, Period: load.Period{VisibilityLag: flawless().Links[0].VisibilityLag}},
		}
		c.spoil(f)
		reporttest.WantFailedClaims(t, buildRecord(f, 300e6), c.want)
	}
}

// A high lag during the bulk work neither counts as a rise, nor hides one of 1 ms per minute.
func TestBulkSpan_DoesNotAffectTheTrend(t *testing.T) {
	for _, risePerMinute := range []float64{0, 0.001} {
		var lag []trend.Point
		for second := range 1800 {
			p := trend.Point{AtSeconds: float64(second), Value: 0.01*float64(second%7) + risePerMinute*float64(second)/60}
			if minute := second / 60; minute >= 18 && minute < 21 {
				p.Value += 2
			}
			lag = append(lag, p)
		}
		trial := flawless()
		trial.Links[0].Lag = trend.NewSeries(lag)
		trial.ExcludeFromTrends(bulkSpan(trial.Load.Duration))
		if rising := trial.LinksWithRisingLag(); (len(rising) > 0) != (risePerMinute > 0) {
			t.Errorf("with a rise of %v s per minute, got the rising links %v", risePerMinute, rising)
		}
	}
}

func TestRecord_NamesTheKindsOfFailures(t *testing.T) {
	f := &findings{Trial: flawless()}
	f.Problems, f.OverloadRefusals = map[string]int{"unavailable": 18, "absent": 2}, map[string]int{"requests": 17}
	f.Errors, f.ProbeErrors = map[string]uint64{"status": 16}, map[string]uint64{"unanswered reads": 2}
	description := buildRecord(f, 300e6).Description
	for _, want := range []string{"of writes 16 status; of reads none.", "probe: 2 unanswered reads.", ": 2 absent, 18 unavailable.", "by kind: 17 requests."} {
		if !strings.Contains(description, want) {
			t.Errorf("%q is missing from %q", want, description)
		}
	}
}

func TestRecord_ShowsFailedProbes(t *testing.T) {
	for want, lag := range map[string]meter.Distribution{
		"60 / 120":                   {Count: 9, P50: 60 * time.Millisecond, P99: 120 * time.Millisecond},
		"60 / 120, 2 probes failed":  {Count: 7, TimedOut: 2, P50: 60 * time.Millisecond, P99: 120 * time.Millisecond},
		"unknown, 600 probes failed": {TimedOut: 600},
	} {
		if got := periodsTable([]load.Period{{VisibilityLag: lag}}).Rows[0][1]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRecord_CountsTheWarningsSinceTheLoadBegan(t *testing.T) {
	start := time.Now()
	var log bytes.Buffer
	for _, line := range []struct {
		at      time.Duration
		level   slog.Level
		message string
	}{
		{-time.Second, slog.LevelWarn, "before the load"},
		{time.Second, slog.LevelInfo, "no warning"},
		{2500 * time.Millisecond, slog.LevelWarn, "a transaction took long"},
		{3500 * time.Millisecond, slog.LevelError, "request"},
		{4 * time.Second, slog.LevelWarn, "a transaction took long"},
	} {
		entry := slog.NewRecord(start.Add(line.at), line.level, line.message, 0)
		entry.Add("err", `no "x"`)
		if err := slog.NewTextHandler(&log, nil).Handle(t.Context(), entry); err != nil {
			t.Fatal(err)
		}
	}
	warnings, err := parseWarnings("eu", &log, start)
	if err != nil {
		t.Fatal(err)
	}
	tables := buildRecord(&findings{Trial: flawless(), Warnings: warnings}, 300e6).Tables
	if got, want := fmt.Sprint(tables[len(tables)-1].Rows), `[[2 eu 2 a transaction took long err="no \"x\""] [3 eu 1 request err="no \"x\""]]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
