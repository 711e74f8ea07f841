package election

import (
	"context"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// seen is what us sees of ap and eu, which have seen each other's present processes.
func seen() *view {
	received := func(process string, others ...string) position.VoterReport {
		r := region.Report{Instance: process, Vote: &region.Vote{}, Echoes: map[string]region.ReportEcho{}}
		for _, other := range others {
			r.Echoes[other[:2]] = region.ReportEcho{Instance: other}
		}
		return position.VoterReport{Report: r}
	}
	return &view{
		self: "us", processID: "us1",
		World: region.World{Regions: []string{"ap", "eu", "us"}}, Peers: map[string]position.VoterReport{
			"ap": received("ap1", "eu1", "us1"), "eu": received("eu1", "ap1", "us1"),
		},
	}
}

func ledBy(process string, term uint64) *region.Assignment {
	return &region.Assignment{
		Version: term, Members: []string{"ap", "eu", "us"}, LeadersByHome: map[string]region.Leader{"eu": {Region: process[:2], ProcessID: process, Term: term}},
	}
}

// A member that has a report from a leader accepts no other one for longer than that may read without asking, unless
// the leader has resigned, was restarted, or follows a later one itself.
func TestFollow_WaitsUntilTheLeaderIsOver(t *testing.T) {
	for name, c := range map[string]struct {
		change func(eu *position.VoterReport)
		wants  bool
	}{
		"reported now":          {func(*position.VoterReport) {}, false},
		"reported in its lease": {func(eu *position.VoterReport) { eu.SinceReport = leaseDuration + 100*time.Millisecond }, false},
		"silent":                {func(eu *position.VoterReport) { eu.SinceReport = followerTimeout }, true},
		"resigned":              {func(eu *position.VoterReport) { eu.ResignedTerms = map[string]uint64{"eu": 1} }, true},
		"resigned before":       {func(eu *position.VoterReport) { eu.ResignedTerms = map[string]uint64{"eu": 0} }, false},
		"restarted":             {func(eu *position.VoterReport) { eu.Instance = "eu2" }, true},
		"follows another": {func(eu *position.VoterReport) {
			eu.Vote = &region.Vote{Accepted: region.Ballot{N: 2}, Assignment: ledBy("ap1", 2)}
		}, true},
	} {
		v := seen()
		v.vote = region.Vote{Accepted: region.Ballot{N: 1}, Assignment: ledBy("eu1", 1)}
		eu := v.Peers["eu"]
		c.change(&eu)
		v.Peers["eu"] = eu
		ap := v.Peers["ap"]
		ap.Proposal = &region.Proposal{Ballot: region.Ballot{N: 3}, Assignment: ledBy("us1", 3)}
		v.Peers["ap"] = ap
		next := New(Config{Region: "us", ProcessID: "us1"}, nil, nil).stepAcceptor(v)
		if accepts := next.Accepted.N == 3; accepts != c.wants {
			t.Errorf("%s: another leader is accepted: %t", name, accepts)
		}
	}
}

// A region accepts nothing of an earlier ballot than it has promised.
func TestFollow_KeepsAPromise(t *testing.T) {
	v := seen()
	v.vote.Promised = region.Ballot{N: 5}
	ap := v.Peers["ap"]
	ap.Proposal = &region.Proposal{Ballot: region.Ballot{N: 4}, Assignment: ledBy("eu1", 1)}
	v.Peers["ap"] = ap
	c := New(Config{Region: "us", ProcessID: "us1"}, nil, nil)
	if next := c.stepAcceptor(v); next != v.vote {
		t.Errorf("after a promise of %+v it accepts %+v", v.vote.Promised, next)
	}
	ap.Proposal.Ballot.N = 5
	if next := c.stepAcceptor(v); next.Accepted.N != 5 {
		t.Errorf("it does not accept what it has promised: %+v", next)
	}
}

// A promise counts only if nobody reachable knows of a later process, which may have lost it.
func TestBacking_IsOfPresentProcesses(t *testing.T) {
	v := seen()
	all := func(*region.Vote) bool { return true }
	if got := v.votersMatching(all); len(got) != 3 {
		t.Errorf("%v back it, want all", got)
	}
	ap := v.Peers["ap"]
	ap.Echoes["eu"] = region.ReportEcho{Instance: "eu2"}
	if got := v.votersMatching(all); got["eu"] || len(got) != 2 {
		t.Errorf("%v back it, and ap has seen a later process of eu", got)
	}
	ap.SinceReport = position.FailoverTimeout
	v.Peers["ap"] = ap
	if got := v.votersMatching(all); len(got) != 3 {
		t.Errorf("%v back it, and what ap had seen is outdated", got)
	}
}

// Before the first assignment any region may lead by its topology.yaml, so all have to agree to it.
func TestEnough_IsAllAtFirst(t *testing.T) {
	v, most := seen(), regionSet{"ap": true, "us": true}
	first := ledBy("eu1", 1)
	first.NeedsUnanimity = true
	if v.isQuorum(nil, most) || v.isQuorum(first, most) || !v.isQuorum(ledBy("eu1", 1), most) {
		t.Error("two of three suffice, or do not later")
	}
	v.World.Regions = []string{"ap", "us"} // eu was taken out of the file
	if !v.isQuorum(first, most) {
		t.Error("a region is waited for that is no longer in topology.yaml")
	}
}

// outdatedStore has an empty vote, like a standby that lacks all later ones.
type outdatedStore struct{ saved region.Vote }

func (*outdatedStore) LoadVote(context.Context) (region.Vote, int64, error) {
	return region.Vote{}, 1, nil
}

func (s *outdatedStore) SaveVote(_ context.Context, v region.Vote, _ int64) error {
	s.saved = v
	return nil
}

func TestLoadVote_KeepsAPromiseThatTheDatabaseLacks(t *testing.T) {
	s, promise := &outdatedStore{}, region.Vote{Promised: region.Ballot{N: 7}}
	c := New(Config{Region: "us"}, s, position.New("us", "us-1", time.Now))
	c.vote = promise
	if !c.loadVote(t.Context(), &view{HasAllOwnHandleWrites: true}) || s.saved != promise {
		t.Errorf("saved %+v, want %+v", s.saved, promise)
	}
}
