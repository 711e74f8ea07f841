package measure

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
)

func TestOutcomeOf(t *testing.T) {
	for _, test := range []struct {
		kind   workload.OpKind
		status int
		err    error
		want   Outcome
	}{
		{workload.Incr, 200, nil, OK},
		{workload.ClaimHandle, 201, nil, OK},
		{workload.ClaimHandle, 409, nil, OK},
		{workload.ReleaseHandle, 404, nil, OK},
		{workload.Incr, 409, nil, Refused},
		{workload.Read, 404, nil, OK},
		{workload.Put, 404, nil, Refused},
		{workload.Incr, 302, nil, Refused},
		{workload.Incr, 422, nil, Refused},
		{workload.Incr, 503, nil, Unavailable},
		{workload.Incr, 0, fmt.Errorf("dial: %w", client.ErrNotSent), Unavailable},
		{workload.Incr, 504, nil, Unknown},
		{workload.Incr, 500, nil, Unknown},
		{workload.Incr, 502, nil, Unknown},
		{workload.Incr, 0, io.ErrUnexpectedEOF, Unknown},
	} {
		if got := OutcomeOf(test.kind, test.status, test.err); got != test.want {
			t.Errorf("kind %d, status %d, error %v: got %d, want %d", test.kind, test.status, test.err, got, test.want)
		}
	}
}

// run is a recorder with a clock that the test moves.
type run struct {
	*Recorder
	start time.Time
}

func newRun() run {
	start := time.Unix(1_000_000, 0)
	return run{NewRecorder(start, []string{"us", "eu"}), start}
}

// sample records an operation that was due at a time and completed after a while.
func (r run) sample(op workload.Op, place int, due, latency time.Duration, status int, err error) {
	s := Sample{Op: op, TargetIndex: place, ScheduledAt: r.start.Add(due), Err: err}
	s.SentAt, s.CompletedAt = s.ScheduledAt.Add(time.Millisecond), s.ScheduledAt.Add(latency)
	if err == nil {
		s.Response = client.Response{Status: status, ServedBy: "ap"}
	}
	r.Record(s)
}

var incr = workload.Op{Class: workload.Counter, Kind: workload.Incr, Key: "a", CounterAmount: 2}

func TestOutcome_TextReadsBack(t *testing.T) {
	for want := range numOutcomes {
		text, err := want.MarshalText()
		if err != nil {
			t.Fatal(err)
		}
		var got Outcome
		if err := got.UnmarshalText(text); err != nil || got != want {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	}
	if err := new(Outcome).UnmarshalText([]byte("perhaps")); err == nil {
		t.Error("there is no such outcome, and it was read")
	}
}

func TestRecorder_PercentilesCoverOnlySuccesses(t *testing.T) {
	r := newRun()
	for i := 1; i <= 1000; i++ {
		r.sample(incr, 0, 0, time.Duration(i)*time.Millisecond, 200, nil)
	}
	r.sample(incr, 0, 0, time.Minute, 0, io.EOF)
	row := r.Report(100, r.start, 10*time.Second).Rows[0]
	for _, test := range []struct {
		name      string
		got, want time.Duration
	}{
		{"p50", row.P50, 500 * time.Millisecond},
		{"p95", row.P95, 950 * time.Millisecond},
		{"p99", row.P99, 990 * time.Millisecond},
		{"p99.9", row.P999, 999 * time.Millisecond},
		{"max", row.Max, 1000 * time.Millisecond},
	} {
		if diff := (test.got - test.want).Abs(); diff > test.want/500 {
			t.Errorf("%s: got %v, want %v", test.name, test.got, test.want)
		}
	}
	if row.Count != 1001 || row.SuccessCount != 1000 || row.UnknownOutcomeCount != 1 || row.SuccessesPerSecond != 100 {
		t.Errorf("got %+v, want 1001 operations, 1000 ok at 100/s, 1 with unknown outcome", row)
	}
}

func TestRecorder_RowsPerClassAndDirection(t *testing.T) {
	r := newRun()
	r.sample(workload.Op{Class: workload.Tags, Kind: workload.Read}, 0, 0, time.Millisecond, 200, nil)
	r.sample(incr, 0, 0, time.Millisecond, 422, nil)
	r.sample(workload.Op{Class: workload.Tags, Kind: workload.AddTag}, 0, 0, time.Millisecond, 503, nil)
	var got []string
	for _, row := range r.Report(1, r.start, time.Second).Rows {
		got = append(got, fmt.Sprintf("%s %d/%d/%d/%d", row.Name, row.SuccessCount, row.RefusedCount, row.UnavailableCount, row.UnknownOutcomeCount))
	}
	if want := "counter 0/1/0/0, tags 0/0/1/0, tags read 1/0/0/0"; strings.Join(got, ", ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestRecorder_LongestGapPerPlace(t *testing.T) {
	r := newRun()
	const ms = time.Millisecond
	r.sample(incr, 0, 900*ms, 100*ms, 200, nil)
	r.sample(incr, 0, 2000*ms, 100*ms, 503, nil) // no successful response: the gap goes on
	r.sample(incr, 0, 2100*ms, 100*ms, 0, errors.ErrUnsupported)
	r.sample(incr, 0, 3400*ms, 100*ms, 200, nil)
	r.sample(incr, 0, 3500*ms, 100*ms, 200, nil)
	r.sample(incr, 1, 400*ms, 100*ms, 200, nil)
	got := r.Report(1, r.start, 5*time.Second).Targets
	if want := (Outage{2500 * ms, 1000 * ms}); got[0].LongestOutage != want {
		t.Errorf("us: got %+v, want %+v", got[0].LongestOutage, want)
	}
	if want := (Outage{4500 * ms, 500 * ms}); got[1].LongestOutage != want { // until the end of the run
		t.Errorf("eu: got %+v, want %+v", got[1].LongestOutage, want)
	}
	if got[0].ResponsesByRegion["ap"] != 4 || got[1].ResponsesByRegion["ap"] != 1 {
		t.Errorf("served by: got %v and %v, want ap 4 and ap 1", got[0].ResponsesByRegion, got[1].ResponsesByRegion)
	}
}

func TestRecorder_TalliesCountersByOutcome(t *testing.T) {
	r := newRun()
	decr := incr
	decr.Kind, decr.CounterAmount = workload.Decr, 1
	r.sample(incr, 0, 0, 0, 200, nil)
	r.sample(decr, 0, 0, 0, 200, nil)
	r.sample(incr, 0, 0, 0, 503, nil)
	r.sample(incr, 0, 0, 0, 422, nil)
	r.sample(incr, 0, 0, 0, 504, nil)
	r.sample(decr, 0, 0, 0, 0, io.EOF)
	r.sample(incr, 0, 0, 0, 0, client.ErrNotSent)
	r.sample(workload.Op{Class: workload.Counter, Kind: workload.Read, Key: "a"}, 0, 0, 0, 200, nil)
	want := CounterSums{AckedIncrements: 2, AckedDecrements: 1, UnknownOutcomeIncrements: 2, UnknownOutcomeDecrements: 1}
	if got := r.Tally().Counters["a"]; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestReport_VerdictsAndText(t *testing.T) {
	r := newRun()
	for range 99 {
		r.sample(incr, 0, 0, 3*time.Millisecond, 200, nil)
	}
	report := r.Report(100, r.start, time.Second)
	if !report.WasRateSustained() || report.GeneratorSaturated() {
		t.Errorf("99 of 100: got held %v, saturated %v, want true and false", report.WasRateSustained(), report.GeneratorSaturated())
	}
	report.Pacing.InFlightAtEnd = 101
	if report.WasRateSustained() {
		t.Error("held with a backlog of more than a second's load")
	}
	report = r.Report(101, r.start, time.Second)
	report.Pacing.OpsDelayedBySaturation = 7
	if report.WasRateSustained() || !report.GeneratorSaturated() {
		t.Errorf("99 of 101: got held %v, saturated %v, want false and true", report.WasRateSustained(), report.GeneratorSaturated())
	}
	var out strings.Builder
	report.Print(&out)
	for _, want := range []string{"│ counter │    99 │", "NOT held", "GENERATOR SATURATED: 7 operations", "near us: longest gap", "served by ap 99", "near eu: longest gap 1.00 s"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, out.String())
		}
	}
}
