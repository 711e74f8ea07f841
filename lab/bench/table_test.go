package bench

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/lab/meter"
)

// one has round figures: 3,000 writes at 3 CPUs of one process.
func one(round int, way string) *Run {
	ms := func(n int) time.Duration { return time.Duration(n*round) * time.Millisecond }
	return &Run{
		Route: way, ReplicationDrainTime: time.Second, GeneratorCPUPerOp: 25 * time.Microsecond,
		LoadReport: &measure.Report{OfferedRate: 6000, Writes: measure.LatencyRow{P50: ms(2), P99: ms(10)}},
		ResourceUsage: &meter.Report{
			Elapsed:   time.Second,
			Processes: []meter.ProcessUsage{{Name: "region-us", CPU: 3 * time.Second}},
			Logs:      []meter.LogGrowth{{Region: "us", Events: 3000, Entries: 300, StreamBytes: 90_000, WALBytes: 600_000}},
			Links: []meter.LinkStats{{
				Origin: "us", Destination: "eu", OneWayDelay: 40 * time.Millisecond,
				MessageLatency: meter.Distribution{Count: 20, P50: 41 * time.Millisecond, P99: 50 * time.Millisecond},
				VisibilityLag:  meter.Distribution{Count: 20, P50: 50 * time.Millisecond, P99: 80 * time.Millisecond},
			}},
		},
	}
}

func TestReport_MediansStandBesideTheirSpread(t *testing.T) {
	r := &Report{}
	for round := range 3 {
		r.Runs = append(r.Runs, one(round+1, routeDirect))
	}
	var out strings.Builder
	r.print(&out)
	for row, want := range map[string]string{
		"write p99 ":                     "20 (10 to 30)",
		"write visible above one way":    "10 (10 to 10) / 40 (40 to 40)",
		"write visible above the messag": "9 (9 to 9) / 30 (30 to 30)",
		"commit to commit above one way": "│ - ",
		"region-us":                      "1000 (1000 to 1000)", // the first row of it is CPU
		"WAL of us":                      "200 (200 to 200)",
		"streams":                        "30 (30 to 30)",
		"writes in an entry":             "10 (10 to 10)",
	} {
		if line := lineWith(out.String(), row); !strings.Contains(line, want) {
			t.Errorf("%s: got %q, want %s", row, line, want)
		}
	}
	if line := lineWith(out.String(), "write p99 "); !strings.HasSuffix(line, "│ -              │") {
		t.Errorf("a way without a run: got %q, want none", line)
	}
}

func lineWith(text, part string) string {
	for line := range strings.Lines(text) {
		if strings.Contains(line, part) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

func TestFlags_RefuseWhatSaysNothing(t *testing.T) {
	for flag, value := range map[string]string{"rounds": "-1", "duration": "1s", "reads": "100", "rate": "-1", "mix": "counters=1"} {
		c := Command()
		c.Writer, c.ErrWriter = io.Discard, io.Discard
		if err := c.Run(t.Context(), []string{"bench", "-" + flag, value}); err == nil || !strings.Contains(err.Error(), flag) {
			t.Errorf("-%s %s: got %v, want an error that names the flag", flag, value, err)
		}
	}
}
