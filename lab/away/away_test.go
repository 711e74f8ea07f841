package away

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

// flawless is a check result that found nothing wrong.
func flawless() *experiment.HistoryCheckResult {
	j := &experiment.HistoryCheckResult{}
	for _, name := range []string{"counters", "tags", "registers", "handles"} {
		j.Properties = append(j.Properties, audit.Property{Name: name, NumChecked: 10})
	}
	return j
}

// The time until the first response counts, and that after the last one. Responses of other times do not, nor do others'.
func TestAbsence_Silence(t *testing.T) {
	h := &history.History{Header: history.Header{StartedAt: time.Now()}}
	for _, r := range []struct {
		end     int
		at      string
		outcome measure.Outcome
	}{{1, "eu", measure.OK}, {13, "eu", measure.OK}, {14, "us", measure.OK}, {15, "eu", measure.Unavailable}, {17, "eu", measure.OK}, {30, "eu", measure.OK}} {
		end := int64(r.end) * int64(time.Second)
		h.Records = append(h.Records, history.Record{StartNanos: end - int64(r.end), EndNanos: end, Target: r.at, Outcome: r.outcome})
	}
	eu := func(r *history.Record) bool { return r.Target == "eu" }
	for _, c := range []struct{ started, end, want time.Duration }{{12, 18, 4}, {8, 18, 5}, {12, 29, 12}, {18, 29, 11}} {
		a := Outage{LoadStart: h.StartedAt.Add(c.started * time.Second), LoadEnd: h.StartedAt.Add(c.end * time.Second)}
		if silent, waited := a.longestResponseGap(h, eu); silent != c.want*time.Second || waited > 17 {
			t.Errorf("from %d s to %d s there was no response for %v, and waited for %v; want %d s, and 17 ns at most", c.started, c.end, silent, waited, c.want)
		}
	}
}

func TestDraw_FollowsFromTheSeed(t *testing.T) {
	names, hit, differ := []string{"us", "eu", "ap"}, map[string]bool{}, false
	for i := range 30 {
		a, other := randomOutage(7, i, "kill", names...), randomOutage(8, i, "kill", names...)
		if a.FaultDelay < minFaultDelay || a.FaultDelay > maxFaultDelay || a.Downtime < minDowntime || a.Downtime > maxDowntime {
			t.Errorf("absence %d: %+v is out of bounds", i, a)
		}
		if again := randomOutage(7, i, "kill", names...); again.Region != a.Region || again.FaultDelay != a.FaultDelay || again.Downtime != a.Downtime {
			t.Errorf("absence %d: got %+v and %+v, want the same", i, a, again)
		}
		hit[a.Region], differ = true, differ || a.FaultDelay != other.FaultDelay
	}
	if len(hit) != 3 || !differ {
		t.Errorf("hit %v, differs from another seed: %t; want all regions and true", hit, differ)
	}
}
