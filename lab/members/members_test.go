package members

import (
	"slices"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// What counts is what clients near the first regions saw, in the stage in which they asked.
func TestRound_Look(t *testing.T) {
	begun := time.Now().Round(0)
	second := func(n int) time.Time { return begun.Add(time.Duration(n) * time.Second) }
	h := &history.History{Header: history.Header{StartedAt: begun}}
	add := func(sent int, took time.Duration, at, by string, class workload.DataClass, kind workload.OpKind, outcome measure.Outcome) {
		start := int64(second(sent).Sub(begun))
		h.Records = append(h.Records, history.Record{StartNanos: start, EndNanos: start + int64(took), Target: at, ServedBy: by, Class: class, Kind: kind, Outcome: outcome})
	}
	add(1, 5*time.Millisecond, "us", "us", workload.Counter, workload.Incr, measure.OK)
	add(2, 0, "us", "us", workload.Handle, workload.ClaimHandle, measure.OK)
	add(3, 9*time.Millisecond, "us", "us", workload.Counter, workload.Read, measure.OK)
	add(4, 9*time.Millisecond, "ap", "ap", workload.Tags, workload.AddTag, measure.OK)
	add(9, 2*time.Second, "us", "us", workload.Prefs, workload.Patch, measure.OK)
	add(12, 0, "us", "", workload.Profile, workload.Put, measure.Unavailable)
	add(13, 0, "us", "us", workload.Handle, workload.ClaimHandle, measure.Unavailable)
	add(14, 0, "us", "us", workload.Handle, workload.ClaimHandle, measure.OK)
	add(18, 0, "sa", "sa", workload.Tags, workload.AddTag, measure.OK)

	r := &Round{LostRegion: "ap", Stages: []*Stage{{Begin: begun, End: second(10)}, {Begin: second(10), End: second(16)}, {Begin: second(16), End: second(20)}}}
	r.analyseHistory(h, []string{"us"}, []string{"us", "sa"})
	if r.WritesAckedByLostRegion != 1 || !cmp.Equal(r.FinalStageWrites, map[string]int{"us": 0, "sa": 1}) {
		t.Errorf("the lost region had taken %d, and in the end served %v", r.WritesAckedByLostRegion, r.FinalStageWrites)
	}
	type seen struct {
		Elapsed []float64
		Failed  int
		Silent  time.Duration
	}
	var got []seen
	for _, s := range r.Stages {
		one := seen{Failed: s.FailedWrites, Silent: s.LongestUniqueNameOutage}
		for _, w := range s.writes {
			one.Elapsed = append(one.Elapsed, w.latencyMillis)
		}
		got = append(got, one)
	}
	want := []seen{{[]float64{5, 2000}, 0, 12 * time.Second}, {nil, 1, 12 * time.Second}, {nil, 0, 6 * time.Second}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// Whatever topology.yaml has, the world begins with two regions, and others can join it where nobody listens.
func TestBeginning(t *testing.T) {
	for _, names := range [][]string{{"us"}, {"moon", "mars", "eu"}, {"a", "b", "c", "d", "e", "f"}} {
		base := porttest.Topology(t, 20*time.Millisecond, names...)
		if len(names) == 1 {
			base.Links = topology.LinkProxies{}
		}
		w, err := initialTopology(t.Context(), base)
		if err != nil {
			t.Fatal(err)
		}
		text, err := yaml.Marshal(w)
		if err != nil {
			t.Fatal(err)
		}
		begins, err := topology.Parse("topology.yaml", text)
		if err != nil || !slices.Equal(begins.RegionNames(), w.RegionNames()[:2]) || begins.Regions[0] != base.Regions[0] {
			t.Errorf("of %v: it begins with %+v, %v", names, begins, err)
		}
		for i := range w.Regions {
			w.Regions[i].Removed = false
		}
		if err := w.Validate(); err != nil || len(w.Regions) != 5 {
			t.Errorf("of %v: with all regions it is %v, %v", names, w.RegionNames(), err)
		}
	}
}
