package console

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/crdt"
)

func TestChanges_ReportEachChangeOnce(t *testing.T) {
	world := func(change func(*Snapshot)) *Snapshot {
		s := &Snapshot{
			Regions: []Region{{Name: "us", Ready: true}, {Name: "eu", Ready: true}},
			Routers: []Router{{Region: "us", CurrentRegion: "us"}, {Region: "eu", CurrentRegion: "eu"}},
			Links: []Link{
				{From: "us", To: "eu", State: LinkHealthy, RTT: new(.08)}, {From: "eu", To: "us", State: LinkHealthy, RTT: new(.08)},
			},
			Convergence: Convergence{Verdict: VerdictEqual},
		}
		change(s)
		return s
	}
	whole := func(*Snapshot) {}
	cut := func(s *Snapshot) { s.Links[0].State, s.Links[1].State = "refused", "refused" }
	oneWay := func(s *Snapshot) { s.Links[1].State = "blackholed" }
	cases := []struct {
		before, after func(*Snapshot)
		want          string
	}{
		{whole, whole, ""},
		{cut, cut, ""},
		{whole, cut, "cut: us and eu cannot reach each other (refused)"},
		{cut, whole, "healed: us and eu reach each other"},
		{whole, oneWay, "cut: eu's data does not reach us (blackholed)"},
		{oneWay, whole, "healed: eu's data reaches us"},
		{whole, func(s *Snapshot) { s.Links[0].RTT, s.Links[1].RTT = new(.5), new(.5) }, "slowed: the round trip between us and eu is 500 ms, before 80 ms"},
		{whole, func(s *Snapshot) { s.Regions[1] = Region{Name: "eu", Error: "refused"} }, "gone: eu is unreachable: refused"},
		{func(s *Snapshot) { s.Regions[1] = Region{Name: "eu", Error: "refused"} }, whole, "back: eu serves"},
		{whole, func(s *Snapshot) { s.Routers[1].CurrentRegion = "us" }, "moved: clients near eu go to us, before to eu"},
		{cut, func(s *Snapshot) { s.LinksError = "toxiproxy is gone" }, ""},
		{whole, func(s *Snapshot) {
			s.Convergence = Convergence{Verdict: VerdictDiverged, Differences: []DivergedRecord{{Class: "tags", Key: "a"}}}
		}, `wrong: regions differ in tags "a": run pangea verify`},
		{func(s *Snapshot) { s.Convergence.Verdict = VerdictBehind }, whole, "agreed: all regions hold the same data again"},
	}
	for i, c := range cases {
		var known changeDetector
		known.detect(world(c.before))
		if got := formatEvents(known.detect(world(c.after))); got != c.want {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
	if got := new(changeDetector).detect(world(cut)); len(got) != 0 {
		t.Errorf("the first snapshot reports %v, want nothing", got)
	}
}

func formatEvents(events []Event) string {
	var reported []string
	for _, e := range events {
		reported = append(reported, e.Kind+": "+e.Text)
	}
	return strings.Join(reported, "; ")
}

// TestChanges_WhileNothingWasKnown are reported when it is known again.
func TestChanges_WhileNothingWasKnown(t *testing.T) {
	links := func(state string) []Link {
		return []Link{{From: "us", To: "eu", State: state}, {From: "eu", To: "us", State: state}}
	}
	steps := []struct {
		now  Snapshot
		want string
	}{
		{Snapshot{Links: links(LinkHealthy), Convergence: Convergence{Verdict: VerdictBehind}}, ""},
		{Snapshot{Links: links("unknown"), LinksError: "toxiproxy is gone", Convergence: Convergence{Verdict: VerdictReachableRegionsEqual}}, ""},
		{Snapshot{Links: links("refused"), Convergence: Convergence{Verdict: VerdictUnknown}}, "cut: us and eu cannot reach each other (refused)"},
		{Snapshot{Links: links("refused"), Convergence: Convergence{Verdict: VerdictEqual}}, "agreed: all regions hold the same data again"},
		{Snapshot{Links: links("refused"), Convergence: Convergence{Verdict: VerdictReachableRegionsEqual}}, ""},
		{Snapshot{Links: links("refused"), Convergence: Convergence{Verdict: VerdictEqual}}, ""},
	}
	var known changeDetector
	for i, s := range steps {
		if got := formatEvents(known.detect(&s.now)); got != s.want {
			t.Errorf("step %d: got %q, want %q", i, got, s.want)
		}
	}
}

// TestHeads_CountWritesOfEntries: exact where the log was seen, in proportion between.
func TestHeads_CountWritesOfEntries(t *testing.T) {
	us := crdt.Origin{Region: "us", Epoch: 1}
	var h logHeadHistory
	for _, end := range []logHead{{10, 100}, {10, 100}, {20, 500}} {
		h.add(us, end)
	}
	for seq, want := range map[uint64]uint64{20: 0, 15: 200, 10: 400, 5: 450, 0: 500, 99: 0} {
		if got := h.estimateWritesAfter(seq); got != want {
			t.Errorf("after entry %d: got %d writes, want %d", seq, got, want)
		}
	}
	if h.add(crdt.Origin{Region: "us", Epoch: 2}, logHead{1, 3}); h.estimateWritesAfter(0) != 3 {
		t.Errorf("another log begins anew: got %d, want 3", h.estimateWritesAfter(0))
	}
}

// TestLink_IsAsBadAsItsWorstWire: each protocol has a wire.
func TestLink_IsAsBadAsItsWorstWire(t *testing.T) {
	const ms = time.Millisecond
	wires := []ProxyLink{
		{From: "us", To: "eu", RTT: 80 * ms, State: LinkHealthy},
		{From: "us", To: "eu", RTT: 90 * ms, State: "refused"},
		{From: "eu", To: "us", RTT: 80 * ms, State: "blackholed"},
		{From: "eu", To: "us", RTT: 80 * ms, State: LinkHealthy},
		{From: "ap", To: "us", RTT: 150 * ms, State: LinkHealthy},
		{From: "ap", To: "us", RTT: 150 * ms, State: LinkHealthy},
	}
	for _, want := range []Link{
		{From: "us", To: "eu", State: "refused", RTT: new(.09), Jitter: new(0.)},
		{From: "eu", To: "us", State: "blackholed", RTT: new(.08), Jitter: new(0.)},
		{From: "ap", To: "us", State: LinkHealthy, RTT: new(.15), Jitter: new(0.)},
		{From: "us", To: "ap", State: "unknown"},
	} {
		got := Link{From: want.From, To: want.To, State: "unknown"}
		got.setNetworkState(wires)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}
