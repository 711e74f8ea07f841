package election_test

import (
	"cmp"
	"context"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func self(home string) string { return home }

// The regions begin by themselves. A lost one is replaced within 3 s, and has its handles back when it has been well
// for 30 s.
func TestElection_ReplacesALeaderThatIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.members["us"].kill()
		w.waitForLeaders(t, 3*time.Second, func(home string) string {
			if home == "us" {
				return "ap"
			}
			return home
		})
		w.restart("us", false)
		time.Sleep(28 * time.Second)
		if got := w.members["ap"].election.Leader(w.handle("us")); got != "ap" {
			t.Errorf("%s leads after 28 s", got)
		}
		w.waitForLeaders(t, 4*time.Second, self)
	})
}

// A leader that receives no reports can confirm nothing. It is replaced, though its reports reach all regions.
func TestElection_ReplacesALeaderThatIsDeaf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.do(func() { w.deaf["us"] = true })
		w.waitForLeaders(t, 5*time.Second, func(home string) string {
			if home == "us" {
				return "ap"
			}
			return home
		})
	})
}

// A region that is asked to stop hands its handles over first, without a pause of a second.
func TestElection_HandsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		begun := time.Now()
		w.members["eu"].election.Resign(t.Context())
		if took := time.Since(begun); took > time.Second {
			t.Errorf("it takes %s", took)
		}
		w.waitForLeaders(t, time.Second, func(home string) string {
			if home == "eu" {
				return "us"
			}
			return home
		})
	})
}

// Nobody takes over from a leader that a third region still reaches: only a link is cut.
func TestElection_ACutLinkChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "sa", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		version := w.members["ap"].election.Assignment().Version
		w.do(func() { w.cut["us"] = true })
		time.Sleep(500 * time.Millisecond)
		w.do(func() { w.cut["us"] = false })
		time.Sleep(5 * time.Second)
		if now := w.members["ap"].election.Assignment().Version; now != version {
			t.Errorf("after half a second's cut the regions are at version %d, and were at %d", now, version)
		}
	})
}

// Regions are cut off, restarted and lost at random, and no handle is ever read in a term that is over. In the end
// each home leads again. PANGEA_SIMULATE says how long to go on, such as 10m.
func TestElection_NobodyReadsInATermThatIsOver(t *testing.T) {
	tier.WithoutRaceDetector(t)
	lasts, err := time.ParseDuration(cmp.Or(os.Getenv("PANGEA_SIMULATE"), "0s"))
	if err != nil {
		t.Fatalf("PANGEA_SIMULATE: %v", err)
	}
	begun, seed := time.Now(), uint64(0)
	for ; seed < tier.Rounds[uint64](3, 36) || time.Since(begun) < lasts; seed++ {
		synctest.Test(t, func(t *testing.T) { storm(t, seed) })
		if t.Failed() {
			t.Fatalf("with seed %d", seed)
		}
	}
	t.Logf("%d schedules", seed)
}

func storm(t *testing.T, seed uint64) {
	names := [][]string{{"ap", "eu", "us"}, {"ap", "eu", "us", "sa", "za"}, {"eu", "us", region.Witness}}[seed%3]
	w := newWorld(seed, names...)
	defer w.end()
	chance := rand.New(rand.NewPCG(seed, 1))
	w.slowest.Store(int64([]time.Duration{0, 0, 700 * time.Millisecond, 1500 * time.Millisecond}[seed%4]))
	time.Sleep(2 * time.Second)
	for range 12 {
		name := names[chance.IntN(len(names))]
		switch chance.IntN(9) {
		case 0, 1, 2:
			w.do(func() { w.cut[name] = true })
		case 3:
			w.restart(name, false)
		case 4:
			w.do(func() { w.deaf[name] = true })
		case 5: // the others reach both
			w.do(func() { w.severed = func(a, b string) bool { return a+b == "euus" || a+b == "useu" } })
		default:
			w.heal()
		}
		time.Sleep(time.Duration(chance.IntN(4000)) * time.Millisecond)
	}
	w.heal()
	if chance.IntN(2) == 0 && names[2] != region.Witness { // with that, a region may have been alone
		w.restart(names[0], true)
	}
	w.waitForLeaders(t, time.Minute, self)
	if w.stale != "" {
		t.Error(w.stale)
	}
}

// Of two regions one is lost, and the other leads alone by the vote of a witness, also after a restart. Once the first
// one is back, and has what was committed meanwhile, it leads again.
func TestElection_TwoRegionsAndAWitness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "eu", "us", region.Witness)
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.do(func() { w.cut["us"] = true })
		w.waitForLeaders(t, 5*time.Second, always("eu"))
		w.restart("eu", false)
		w.waitForLeaders(t, 10*time.Second, always("eu")) // it waits 5 s for us
		w.do(func() { w.cut["us"] = false })
		w.waitForLeaders(t, 40*time.Second, self)
		w.do(func() { w.severed = func(a, b string) bool { return a != region.Witness && b != region.Witness } })
		time.Sleep(8 * time.Second)
		if w.whyUnavailable(always("eu")) != "" && w.whyUnavailable(always("us")) != "" {
			t.Errorf("both are cut off from each other, and the witness lets neither lead: %s", w.whyUnavailable(always("eu")))
		}
		if w.stale != "" {
			t.Error(w.stale)
		}
	})
}

// Of two regions that are cut off from each other both propose to go on alone. The one that the witness does not vote for
// has acknowledged nothing by its own proposal.
func TestElection_OneOfTwoProposalsHolds(t *testing.T) {
	tier.WithoutRaceDetector(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "eu", "us", region.Witness)
		defer w.end()
		for range 60 {
			w.waitForLeaders(t, 45*time.Second, self)
			w.do(func() { w.severed = func(a, b string) bool { return a != region.Witness && b != region.Witness } })
			time.Sleep(4 * time.Second)
			w.heal()
		}
		if w.stale != "" {
			t.Error(w.stale)
		}
	})
}

// A world of two regions and a witness gets a third region, which makes the witness idle, and loses it again: all
// decisions are known to whoever leads next.
func TestElection_AWitnessIsNeededByTwoOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "eu", "us", region.Witness)
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		two := w.topology.World()
		three := two
		three.Digest, three.Regions = "three", []string{"ap", "eu", "us"}
		w.start("ap", w.disk("ap"))
		for _, world := range []region.World{three, two, three} {
			for _, name := range []string{"ap", "eu", region.Witness, "us"} {
				w.members[name].tracker.SetMembership(world)
				time.Sleep(300 * time.Millisecond)
			}
			time.Sleep(5 * time.Second)
			for _, name := range world.Regions {
				a := w.members[name].election.Assignment()
				if why := w.members[name].election.WhyUnavailable(); why != "" || a.Reconfiguring() || !slices.Equal(a.Members, world.Voters()) || (len(a.RequiredReplicas) == 2) != (len(world.Regions) == 2) {
					t.Errorf("with %v, %s has %+v: %s", world.Regions, name, *a, why)
				}
			}
		}
		if w.stale != "" {
			t.Error(w.stale)
		}
	})
}

func always(name string) func(string) string { return func(string) string { return name } }

// With one region of three left nobody leads, and the requests get the reason.
func TestElection_WithoutAMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.do(func() { w.cut["us"] = true })
		time.Sleep(3 * time.Second)
		us := w.members["us"].election
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if guard, err := us.Acquire(ctx, w.handle("us")); err == nil {
			if guard.Confirm(ctx, region.Position{}) == nil {
				t.Error("a region that is cut off responds")
			}
			guard.Release()
		}
		if us.WhyUnavailable() == "" || us.CanElect() {
			t.Errorf("it says %q, and that this will end by itself: %t", us.WhyUnavailable(), us.CanElect())
		}
	})
}

// Four of seven regions are lost, as a person says, and the other three lead without them. The four are alive after
// all, and have led meanwhile: once they reach the others, they do so no more.
func TestElection_GoesOnWithoutThoseThatAreLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "fr", "sa", "us", "za", "zz")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.sever("sa", "us", "za", "zz")
		time.Sleep(5 * time.Second)
		if w.members["ap"].election.WhyUnavailable() == "" || w.members["us"].election.WhyUnavailable() != "" {
			t.Error("not the majority leads")
		}
		present := region.World{
			Digest: "without the lost", Regions: []string{"ap", "eu", "fr"}, Shards: 7, ShardsByHome: map[string]string{"ap": "0-1", "eu": "2-3", "fr": "4-6"}, Generation: 1,
		}
		for _, name := range present.Regions {
			w.members[name].tracker.SetMembership(present)
		}
		time.Sleep(5 * time.Second)
		for _, name := range present.Regions {
			c := w.members[name].election
			if a := c.Assignment(); c.WhyUnavailable() != "" || a.PreviousMembers != nil || !slices.Contains(present.Regions, a.Leader(name).Region) {
				t.Errorf("%s leads by %+v: %s", name, a, c.WhyUnavailable())
			}
		}
		for _, name := range []string{"sa", "us", "za", "sa", "us", "za"} { // each time the others agree on other leaders
			w.restart(name, false)
			time.Sleep(4 * time.Second)
		}
		w.sever()
		time.Sleep(2 * time.Second)
		w.do(func() { w.stale = "" })
		time.Sleep(3 * time.Second)
		if w.stale != "" {
			t.Error(w.stale)
		}
		for name, m := range w.members {
			if a := m.election.Assignment(); a.TopologyGeneration != 1 || !slices.Equal(a.Members, present.Regions) {
				t.Errorf("%s leads by %+v", name, a)
			}
		}
	})
}

// A leader that hands over finishes the requests under way, also if nobody has asked it for a while.
func TestElection_ResignsAfterTheRequestsUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.idle.Store(true)
		time.Sleep(3 * time.Second)
		ap := w.members["ap"]
		guard, err := ap.election.Acquire(t.Context(), w.handle("ap"))
		if err != nil {
			t.Fatal(err)
		}
		resigned := make(chan struct{})
		go func() {
			defer close(resigned)
			ap.election.Resign(t.Context())
		}()
		time.Sleep(100 * time.Millisecond) // the others want another leader
		if err := guard.Confirm(t.Context(), region.Position{}); err != nil {
			t.Errorf("a read is not confirmed: %v", err)
		}
		guard.Release()
		<-resigned
		if by := ap.election.Leader(w.handle("ap")); by == "ap" {
			t.Error("it still leads")
		}
	})
}
