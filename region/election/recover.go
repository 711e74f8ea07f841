package election

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// loadVote loads the region's vote if necessary, and reports whether the region may vote. Paxos is safe only if
// acceptors remember their promises. So if the stored vote is missing or outdated, the region abstains until
// recoverVote has rebuilt the vote from the peers.
func (c *Election) loadVote(ctx context.Context, v *view) bool {
	if v.DBRollbackCount != c.dbRollbacksHandled {
		c.dbRollbacksHandled = v.DBRollbackCount
		c.discardVote()
	}
	if c.mayVote && c.voteRevision > 0 {
		return true
	}
	if !v.HasAllOwnHandleWrites || !v.processAcknowledgedByAnyPeer() || time.Now().Before(c.nextVoteSaveAt) {
		return false
	}
	vote, revision, err := c.store.LoadVote(ctx)
	if err != nil {
		c.storeErr = err
		return false
	}
	if revision > 0 && (vote.Promised.Compare(c.vote.Promised) < 0 || vote.Accepted.Compare(c.vote.Accepted) < 0) {
		vote = c.vote // A promoted standby lacks a vote that this process has saved.
	}
	if c.voteLost = revision == 0 || v.peerSawLaterPromise(vote); c.voteLost {
		c.discardVote()
		if !c.recoverVote(v, &vote) {
			return false
		}
	}
	c.voteRevision = revision
	c.saveVote(ctx, vote) // makes the vote durable, and fences off any other process that has read this revision
	if c.voteRevision > 0 {
		c.voteLost = false
		c.updateAndNotify(func() { c.mayVote = true })
	}
	return c.voteRevision > 0
}

// discardVote stops this region from voting until loadVote succeeds. It is called when the database may have been
// rolled back. It also ends this process's leadership terms, because handle claims granted in them may be lost.
func (c *Election) discardVote() {
	c.voteRevision, c.ballot, c.proposal = 0, region.Ballot{}, nil
	if !c.mayVote {
		return
	}
	c.voteRecoveryTarget = nil
	c.updateAndNotify(func() {
		c.mayVote = false
		for home, t := range c.terms {
			c.endTerm(home, t)
		}
	})
}

// processAcknowledgedByAnyPeer reports whether at least one peer has confirmed receiving a status report from this process, or
// there are no peers.
func (v *view) processAcknowledgedByAnyPeer() bool {
	return len(v.Peers) == 0 || v.anyPeer(func(p position.VoterReport) bool { return p.AcknowledgesThisProcess })
}

// peerSawLaterPromise reports whether a peer has seen this region promise a higher ballot than vote.Promised, which
// shows that the stored vote was rolled back.
func (v *view) peerSawLaterPromise(vote region.Vote) bool {
	return v.anyPeer(func(p position.VoterReport) bool { return p.Echoes[v.self].Promised.Compare(vote.Promised) > 0 })
}

// recoverVote rebuilds a lost Paxos vote from the highest ballots that the peers report. It reports whether the region
// may vote again.
//
// The voting peers must intersect every earlier quorum, so that no chosen value is missed. Alternatively, all peers
// must respond without withholding a vote. The region must also copy those peers' log entries, because its lost
// database may have counted as a replica of them.
func (c *Election) recoverVote(v *view, vote *region.Vote) bool {
	responders, voters, withheld := regionSet{}, regionSet{}, false
	for name, p := range v.Peers {
		if !p.AcknowledgesThisProcess || !v.reachable(name) {
			continue
		}
		responders[name], withheld = true, withheld || p.VoteWithheld
		promised := []region.Ballot{p.Echoes[v.self].Promised}
		if p.Vote != nil {
			voters[name] = true
			promised = append(promised, p.Vote.Promised)
			if p.Vote.Accepted.Compare(vote.Accepted) > 0 {
				vote.Accepted, vote.Assignment = p.Vote.Accepted, p.Vote.Assignment
			}
		}
		vote.Promised = slices.MaxFunc(append(promised, vote.Promised), region.Ballot.Compare)
	}
	if !v.intersectsAllQuorums(vote.Assignment, voters) && (withheld || len(responders) < len(v.Peers)) {
		c.voteRecoveryTarget = nil
		return false
	}
	if c.voteRecoveryTarget == nil || !responders.isSupersetOf(c.voteRecoveryPeers) {
		c.voteRecoveryTarget, c.voteRecoveryPeers = v.entriesStoredByAny(responders), responders
	}
	return v.self == region.Witness || v.Local.Stored.Covers(c.tracker.View().WithoutLostEntries(c.voteRecoveryTarget))
}

// intersectsAllQuorums reports whether voters contains a member of every majority that this region may have voted in.
// During a membership change, that includes majorities of the previous members.
func (v *view) intersectsAllQuorums(a *region.Assignment, voters regionSet) bool {
	groups := [][]string{v.World.Voters()}
	if a.HasLeaders() {
		groups = [][]string{a.Members, a.PreviousMembers}
	}
	return !slices.ContainsFunc(groups, func(members []string) bool {
		known := slices.DeleteFunc(slices.Clone(members), func(name string) bool { return !voters[name] })
		return len(known) < (len(members)+1)/2
	})
}
