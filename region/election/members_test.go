package election_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// believe gives some members another topology.yaml.
func (w *world) believe(next region.World, names ...string) {
	for _, name := range names {
		w.members[name].tracker.SetMembership(next)
	}
}

// vote is what a member has stored.
func (w *world) vote(name string) region.Vote {
	v, _, _ := w.members[name].disk.LoadVote(context.Background())
	return v
}

// replace restarts a member with another vote.
func (w *world) replace(name string, v region.Vote) {
	w.members[name].kill()
	d := w.disk(name)
	d.vote, d.revision = v, 1
	w.start(name, d)
}

// slowTo has the logs of some members not arrive at others, while their reports do.
func (w *world) slowTo(from, to []string) {
	w.do(func() { w.lags = func(a, b string) bool { return slices.Contains(from, a) && slices.Contains(to, b) } })
}

// A witness that has lost its vote votes again, though it stores nothing of what was decided.
func TestElection_AWitnessLosesItsVote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "eu", "us", region.Witness)
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.restart(region.Witness, true)
		time.Sleep(5 * time.Second)
		w.do(func() { w.cut["us"] = true })
		w.waitForLeaders(t, 10*time.Second, always("eu"))
	})
}

// Three regions become five at once, and the new ones get the logs late. A majority of the five that has not all decisions
// does not lead.
func TestElection_TwoRegionsAreAddedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		five := w.five()
		w.start("sa", w.disk("sa"))
		w.start("za", w.disk("za"))
		w.believe(five, "ap", "eu", "sa", "za")
		time.Sleep(3 * time.Second)
		w.slowTo([]string{"ap", "eu"}, []string{"sa", "us", "za"})
		time.Sleep(time.Second)
		w.believe(five, "us")
		time.Sleep(2 * time.Second)
		w.do(func() { w.cut["ap"], w.cut["eu"] = true, true })
		time.Sleep(15 * time.Second)
		if w.stale != "" {
			t.Error(w.stale)
		}
	})
}

// Four of seven regions are lost for good, and one of the others has the last decisions alone. It is waited for.
func TestElection_RecoversWithAllDecisionsOfTheOthers(t *testing.T) {
	tier.WithoutRaceDetector(t)
	for seed := range uint64(8) {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(seed, "ap", "eu", "fr", "sa", "us", "za", "zz")
			defer w.end()
			w.waitForLeaders(t, 3*time.Second, self)
			w.slowTo([]string{"ap", "sa", "us", "za", "zz"}, []string{"eu", "fr"})
			time.Sleep(time.Second)
			for _, lost := range []string{"sa", "us", "za", "zz"} {
				w.do(func() { w.cut[lost] = true })
			}
			time.Sleep(3 * time.Second)
			w.believe(region.World{
				Digest: "without the lost", Regions: []string{"ap", "eu", "fr"}, Shards: 7, ShardsByHome: map[string]string{"ap": "0-1", "eu": "2-3", "fr": "4-6"}, Generation: 1,
			}, "ap", "eu", "fr")
			time.Sleep(5 * time.Second)
			w.slowTo(nil, nil)
			time.Sleep(5 * time.Second)
			for _, name := range []string{"ap", "eu", "fr"} {
				if why := w.members[name].election.WhyUnavailable(); why != "" {
					t.Errorf("%s: %s", name, why)
				}
			}
			if w.stale != "" {
				t.Errorf("with seed %d, %s", seed, w.stale)
			}
		})
	}
}

// One region alone has a topology.yaml without another one that is alive. All go on as they have agreed.
func TestElection_OneFileLacksARegion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.believe(region.World{Digest: "next", Regions: []string{"ap", "eu"}, Shards: 3, ShardsByHome: map[string]string{"ap": "0", "eu": "1,2"}}, "ap")
		for range 100 {
			if time.Sleep(100 * time.Millisecond); w.whyUnavailable(self) != "" {
				t.Fatal(w.whyUnavailable(self))
			}
		}
	})
}

// A region is taken out of topology.yaml, and is alive behind a cut link. Nobody takes over from it before its lease ends.
func TestElection_ARemovedLeaderHasALease(t *testing.T) {
	tier.WithoutRaceDetector(t)
	for offset := time.Duration(0); offset <= 800*time.Millisecond; offset += 20 * time.Millisecond {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(uint64(offset/time.Millisecond), "ap", "eu", "fr", "us")
			defer w.end()
			w.waitForLeaders(t, 3*time.Second, self)
			without := region.World{Digest: "next", Regions: []string{"eu", "fr", "us"}, Shards: 4, ShardsByHome: map[string]string{"eu": "0,1", "fr": "2", "us": "3"}}
			go func() {
				for w.members["ap"].ctx.Err() == nil {
					w.members["ap"].request("ap", false)
					time.Sleep(5 * time.Millisecond)
				}
			}()
			time.Sleep(time.Second)
			w.believe(without, "fr", "us")
			time.Sleep(offset)
			w.do(func() { w.cut["ap"], w.delay = true, func() time.Duration { return 5 * time.Millisecond } })
			w.believe(without, "eu", "fr", "us")
			time.Sleep(8 * time.Second)
			if w.stale != "" {
				t.Errorf("%s after the change, %s", offset, w.stale)
			}
		})
	}
}

// five is a world of ap, eu and us to which two regions have been added.
func (w *world) five() region.World {
	return region.World{Digest: "five", Regions: []string{"ap", "eu", "sa", "us", "za"}, Shards: 3, ShardsByHome: w.topology.World().ShardsByHome}
}

// Three regions become five. In that moment eu and us are cut off from the others, and own the handles of ap. Then us loses its
// disks, and reaches all but eu. It has voted for what eu knows alone, so it does not vote again without eu.
func TestElection_AVoteIsLostWhileMembersChange(t *testing.T) {
	for seed, divided := uint64(1), false; !divided; seed++ {
		if seed > 50 {
			t.Fatal("eu and us accept the change each time")
		}
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(seed, "ap", "eu", "us")
			defer w.end()
			w.waitForLeaders(t, 3*time.Second, self)
			w.start("sa", w.disk("sa"))
			w.start("za", w.disk("za"))
			before := w.vote("ap").Promised
			w.believe(w.five(), "ap", "eu", "sa", "us", "za")
			for w.vote("eu").Promised == before || w.vote("us").Promised == before {
				time.Sleep(time.Millisecond)
			}
			w.do(func() { // their promises arrive, and they receive no proposal
				w.severed = func(to, from string) bool {
					return slices.Contains([]string{"eu", "us"}, to) && !slices.Contains([]string{"eu", "us"}, from)
				}
			})
			time.Sleep(200 * time.Millisecond)
			w.sever("eu", "us")
			time.Sleep(7 * time.Second)
			divided = w.vote("eu").Assignment.PreviousMembers == nil && w.vote("ap").Assignment.PreviousMembers != nil
			w.sever("eu")
			w.restart("us", true)
			w.believe(w.five(), "us")
			time.Sleep(15 * time.Second)
			if w.stale != "" {
				t.Error(w.stale)
			}
		})
	}
}

// Three regions have become two, where topology.yaml says who leads. za was cut off, and missed that. It has promised a ballot in
// which nobody proposes anything.
func TestElection_APromiseThatNobodyUses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "fr", "za")
		defer w.end()
		world := w.topology.World()
		changes := &region.Assignment{Version: 4, WorldDigest: world.Digest, Members: world.Regions, PreviousMembers: []string{"eu", "fr", "za"}, ShardCount: world.Shards, ShardsByHome: world.ShardsByHome}
		complete := changes.NextVersion()
		complete.PreviousMembers = nil
		ballot := func(n uint64) region.Ballot { return region.Ballot{N: n, Proposer: "fr-1"} }
		w.replace("fr", region.Vote{Promised: ballot(5), Accepted: ballot(5), Assignment: complete})
		w.replace("za", region.Vote{Promised: ballot(6), Accepted: ballot(4), Assignment: changes})
		time.Sleep(10 * time.Second)
		if a := w.members["za"].election.Assignment(); a.HasLeaders() {
			t.Errorf("za still waits for the change: %+v", a)
		}
	})
}

// Of two regions and a witness one leaves. The witness stores nothing that the other one has to wait for.
func TestElection_OneOfTwoLeavesAWitness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "eu", "us", region.Witness)
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.members["us"].election.Resign(t.Context())
		time.Sleep(time.Second)
		w.members["us"].kill()
		w.believe(region.World{Digest: "one", Regions: []string{"eu"}, Shards: 2, ShardsByHome: map[string]string{"eu": "0-1"}, HasWitness: true}, "eu", region.Witness)
		time.Sleep(10 * time.Second)
		if a := w.members["eu"].election.Assignment(); a.HasLeaders() {
			t.Errorf("eu does not lead as topology.yaml says: %+v", a)
		}
	})
}

// Of three regions us is cut off, and eu is to leave. It votes until us is back, as ap alone is no majority.
func TestElection_LeavesWhenAMajorityIsInReach(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.do(func() { w.cut["us"] = true })
		time.Sleep(3 * time.Second)
		left := make(chan struct{})
		go func() {
			defer close(left)
			w.members["eu"].election.Leave(t.Context(), region.World{Regions: []string{"ap", "us"}})
		}()
		w.waitForLeaders(t, 10*time.Second, always("ap"))
		time.Sleep(10 * time.Second)
		select {
		case <-left:
			t.Error("eu has left, and ap cannot lead alone")
		default:
		}
		w.do(func() { w.cut["us"] = false })
		<-left
	})
}

// us was cut off when ap and eu agreed that ap leads in its place. Then ap loses its disks, and eu has no disk space to save its vote. ap does
// not vote by what us knows.
func TestElection_AVoteIsLostWhileAnotherIsWithheld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1, "ap", "eu", "us")
		defer w.end()
		w.waitForLeaders(t, 3*time.Second, self)
		w.do(func() { w.cut["us"] = true })
		time.Sleep(5 * time.Second)
		w.members["eu"].disk.full.Store(true)
		w.members["ap"].kill()
		w.restart("eu", false)
		w.do(func() { w.cut["us"] = false })
		w.restart("ap", true)
		time.Sleep(10 * time.Second)
		if v := w.vote("ap"); v.Assignment != nil {
			t.Errorf("ap votes for %s, and eu knows a later assignment: %s", v.Assignment, w.vote("eu").Assignment)
		}
		w.members["eu"].disk.full.Store(false)
		w.waitForLeaders(t, time.Minute, self)
		if w.stale != "" {
			t.Error(w.stale)
		}
	})
}
