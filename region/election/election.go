package election

import (
	"cmp"
	"context"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/watchdog"
)

// Store persists the region's vote. The revision counts the saves, and is 0 if no vote is stored. See package store.
type Store interface {
	LoadVote(ctx context.Context) (v region.Vote, revision int64, err error)
	SaveVote(ctx context.Context, v region.Vote, revision int64) error
}

// Config identifies the voter.
type Config struct {
	Region    string             // name of the region, or region.Witness, which votes but never proposes or leads
	ProcessID string             // unique id of this process, the same as in its reports
	Logger    *slog.Logger       // defaults to discarding the log
	Watchdog  *watchdog.Watchdog // may be nil
}

// Election is one voter's Paxos acceptor and proposer. It also holds the terms in which this process leads. Create it
// with New, then call Run once.
type Election struct {
	cfg       Config
	store     Store
	tracker   *position.Tracker
	startedAt time.Time

	// The following block of fields is accessed only by Run's goroutine.
	voteRevision           int64                   // revision of the stored vote; 0 if the vote must be read from the store again
	nextVoteSaveAt         time.Time               // earliest time for another attempt after a failed save
	storeErr               error                   // why the vote could not be loaded or saved; kept until the next attempt is due
	voteLost               bool                    // the database has no vote, or an outdated one
	dbRollbacksHandled     uint64                  // how many restores of the database this process has handled, each by discarding its Paxos vote
	ballot                 region.Ballot           // ballot that this process is running as a proposer; zero if there is none
	proposal               *region.Proposal        // value that this process proposes in its current ballot; nil until a quorum has promised
	nextBallotAt           time.Time               // earliest time at which this process may start another ballot
	voteRecoveryTarget     crdt.Vector             // log positions to store before voting again after the vote was lost; nil until known
	voteRecoveryPeers      regionSet               // the peers to catch up with after the vote was lost
	reconfigurationBarrier *reconfigurationBarrier // entries that must be replicated before the current membership change is complete
	eligibleSince          map[string]time.Time    // for each eligible region, the time at which it became eligible
	lastInTopologyAt       map[string]time.Time    // for each peer, an upper bound on the last time at which topology.yaml listed it
	removedPeers           regionSet               // peers that topology.yaml no longer lists
	ballotNeededSince      time.Time               // when this region first saw the need for a new ballot; zero if it sees none
	lastEligibleAt         time.Time               // last time at which this region satisfied the conditions for leading
	ineligibleToLead       bool                    // whether this region has been unfit to lead for at least eligibilityGrace

	durability atomic.Pointer[durabilityRule]

	mu                    sync.Mutex
	vote                  region.Vote
	mayVote               bool   // the vote is loaded or recovered, so the region may act as an acceptor
	assignmentChosen      bool   // a quorum has accepted vote.Assignment, so it is chosen in the sense of Paxos
	unavailableReason     string // why this region cannot serve claims of handles (unique names) now; "" if it can
	canElectLeader        bool   // enough voters are reachable to elect a leader; true before the first step
	hasSuccessor          bool   // another member is eligible to lead in place of this region
	resignRequested       bool
	terms                 map[string]*term  // this process's latest leadership term for each region's share of the handles
	endedTerms            map[string]uint64 // the latest term from which this process has resigned, for each region's share of the handles
	highestTermSeenByHome map[string]uint64 // terms above the leader's own that were found in stored handles, by the handles' home region
	leaseProbes           []leaseProbe
	changed               chan struct{} // closed and replaced on each change, to wake waiting goroutines
	wake                  chan struct{} // signals Run to take a step now
}

// New returns an election that is not running.
func New(cfg Config, s Store, t *position.Tracker) *Election {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	c := &Election{
		cfg: cfg, store: s, tracker: t, startedAt: time.Now(),
		eligibleSince: map[string]time.Time{}, lastInTopologyAt: map[string]time.Time{}, removedPeers: regionSet{}, terms: map[string]*term{}, endedTerms: map[string]uint64{},
		highestTermSeenByHome: map[string]uint64{}, changed: make(chan struct{}), wake: make(chan struct{}, 1), canElectLeader: true,
	}
	c.durability.Store(&durabilityRule{})
	return c
}

const (
	minStepInterval = 10 * time.Millisecond // minimum time between two iterations of the election loop
	// busyStepInterval and idleStepInterval are the maximum time between two steps while the election is busy and idle. Run
	// needs a timer because no event signals that a peer has stopped reporting.
	busyStepInterval, idleStepInterval = 100 * time.Millisecond, time.Second
	// voteSaveTimeout bounds a commit of the vote. A region whose database does not respond cannot vote.
	voteSaveTimeout = 5 * time.Second
	// voteSaveRetryDelay is the pause after a failed save. On a nearly full disk, each attempt uses up some of the
	// remaining space.
	voteSaveRetryDelay = time.Second
)

// Run takes part in the election, driven by the peers' reports, until ctx is cancelled.
func (c *Election) Run(ctx context.Context) error {
	loop := c.cfg.Watchdog.Loop("election")
	for ctx.Err() == nil {
		v := &view{}
		seen, begun := c.refreshView(v), time.Now()
		if v.Local != nil {
			loop.Begin()
			c.step(ctx, v)
			loop.End(c.storeErr)
		}
		changed, wait := seen.Changed(), busyStepInterval
		if !c.changeInProgress() {
			changed, wait = seen.StatusChanged(), c.idleTimeout(v)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-c.wake:
		case <-time.After(wait):
		}
		if early := minStepInterval - time.Since(begun); early > 0 {
			poll.Sleep(ctx, early)
		}
	}
	return nil
}

// changeInProgress reports whether a vote recovery, a ballot, a takeover or a membership change is in progress. These can wait for
// entries to be replicated, so Run must then wake on every change of log positions.
func (c *Election) changeInProgress() bool {
	a := c.vote.Assignment
	return !c.mayVote || !c.assignmentChosen || c.unavailableReason != "" || !c.ballotNeededSince.IsZero() || c.ballot != (region.Ballot{}) || a != nil && a.Reconfiguring()
}

// idleTimeout returns how long an idle election may sleep: until the next peer would count as absent, and at most
// idleStepInterval.
func (c *Election) idleTimeout(v *view) time.Duration {
	wait := idleStepInterval
	for _, p := range v.Peers {
		if p.SinceReport < position.FailoverTimeout {
			wait = min(wait, position.FailoverTimeout-p.SinceReport)
		}
	}
	return max(wait, minStepInterval)
}

// step runs the Paxos acceptor, the proposer and the leader once on the view v, and publishes the resulting state to
// the peers.
func (c *Election) step(ctx context.Context, v *view) {
	if !time.Now().Before(c.nextVoteSaveAt) {
		c.storeErr = nil
	}
	c.updateEligibility(v)
	if c.loadVote(ctx, v) {
		v.vote = c.vote
		next := c.stepAcceptor(v)
		if next.Assignment != c.vote.Assignment {
			// Stop reporting the old vote before accepting a new leader, so that the old leader cannot renew its lease
			// with it. Then check again, because the lease may have just been renewed.
			c.publishState(v, false)
			c.refreshView(v)
			next = c.stepAcceptor(v)
		}
		if next = c.stepProposer(v, next); next != c.vote {
			c.saveVote(ctx, next)
		}
	}
	v.vote = c.vote
	c.stepLeader(v)
	why, canElect := c.diagnoseAvailability(v)
	hasSuccessor := c.successorAvailable(v)
	if why != c.unavailableReason || canElect != c.canElectLeader || hasSuccessor != c.hasSuccessor {
		c.updateAndNotify(func() { c.unavailableReason, c.canElectLeader, c.hasSuccessor = why, canElect, hasSuccessor })
	}
	c.publishState(v, c.mayVote && c.voteRevision > 0)
}

// saveVote stores next and, on success, makes it the current vote. A vote must be durable before it is reported, or an
// acceptor could break its promise after a crash.
func (c *Election) saveVote(ctx context.Context, next region.Vote) {
	ctx, cancel := context.WithTimeout(ctx, voteSaveTimeout)
	defer cancel()
	if err := c.store.SaveVote(ctx, next, c.voteRevision); err != nil {
		c.cfg.Logger.Debug("the vote cannot be saved", "err", err)
		c.storeErr = err
		c.voteRevision, c.nextVoteSaveAt = 0, time.Now().Add(voteSaveRetryDelay) // the outcome is unknown, so read the vote again
		return
	}
	c.voteRevision++
	if a := next.Assignment; a != c.vote.Assignment && a != nil {
		c.ballotNeededSince = time.Time{}
		c.cfg.Logger.Info("accepted an assignment of handle leaders", "version", a.Version, "leaders", a.String())
	}
	c.setDurabilityRule(next.Assignment, false)
	c.updateAndNotify(func() { c.vote = next })
}

// updateAndNotify calls change with mu held, and wakes all goroutines that wait on c.changed.
func (c *Election) updateAndNotify(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}

// abandonBallot discards this process's ballot and proposal.
func (c *Election) abandonBallot() { c.ballot, c.proposal = region.Ballot{}, nil }

// delayNextBallot delays this region's next ballot by a random time, so that another region's ballot can finish. Proposers that
// keep outbidding each other would never succeed.
func (c *Election) delayNextBallot() {
	c.nextBallotAt = time.Now().Add(proposerStaggerDelay + rand.N(proposerStaggerDelay/2))
}
