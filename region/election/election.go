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
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// Store persists the region's vote. The revision counts the saves, and is 0 if no vote is stored. See package store.
type Store interface {
	Vote(ctx context.Context) (v region.Vote, cycle int64, err error)
	SaveVote(ctx context.Context, v region.Vote, cycle int64) error
}

// Config identifies the voter.
type Config struct {
	Region  string       // name of the region, or region.Witness, which votes but never proposes or leads
	Process string       // unique id of this process, the same as in its reports
	Logger  *slog.Logger // defaults to discarding the log
}

// Election is one voter's Paxos acceptor and proposer. It also holds the terms in which this process leads. Create it
// with New, then call Run once.
type Election struct {
	cfg     Config
	store   Store
	tracker *position.Tracker
	started time.Time

	// The fields from here to ineligible are accessed only by Run's goroutine.
	cycle    int64                // revision of the stored vote; 0 if the vote must be read from the store again
	saveAt   time.Time            // earliest time for another attempt after a failed save
	blank    bool                 // the database has no vote, or an outdated one
	replaced uint64               // number of database replacements that loadVote has handled
	ballot   region.Ballot        // ballot that this process is running as a proposer; zero if there is none
	proposal *region.Proposal     // value proposed in that ballot; nil until a quorum has promised
	retryAt  time.Time            // earliest time at which this process may start another ballot
	learned  crdt.Vector          // entries to store before voting again after a lost vote; nil until enough peers have reported
	from     set                  // peers whose reports recoveryTarget was computed from
	before   *before              // entries that must be replicated before the current membership change is complete
	able     map[string]time.Time // for each eligible region, the time at which it became eligible
	listed   map[string]time.Time // for each peer, an upper bound on the last time at which topology.yaml listed it
	dropped  set                  // peers that topology.yaml no longer lists
	wanted   time.Time            // when this region first saw the need for a new ballot; zero if it sees none
	wasAble  time.Time            // last time at which this region satisfied the conditions for leading
	unable   bool                 // those conditions have not held for eligibilityGrace

	durable atomic.Pointer[rule]

	mu      sync.Mutex
	vote    region.Vote
	votes   bool   // the vote is loaded or recovered, so the region may act as an acceptor
	valid   bool   // a quorum has accepted vote.Assignment, so it is chosen in the sense of Paxos
	reason  string // why this region cannot serve claims now; "" if it can
	elects  bool   // enough voters are reachable to elect a leader; true before the first step
	relief  bool   // another member is eligible to lead in place of this region
	leaving bool
	terms   map[string]*term  // this process's latest term for each home
	ended   map[string]uint64 // for each home, the latest term that this process has ended
	met     map[string]uint64 // for each home, the highest term passed to LeaseGuard.ReportLaterTerm
	asked   []question
	changed chan struct{} // closed and replaced by update, to wake goroutines that wait for a change
	wake    chan struct{} // signals Run to take a step now
}

// New returns an election that is not running.
func New(cfg Config, s Store, t *position.Tracker) *Election {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	c := &Election{
		cfg: cfg, store: s, tracker: t, started: time.Now(),
		able: map[string]time.Time{}, listed: map[string]time.Time{}, dropped: set{}, terms: map[string]*term{}, ended: map[string]uint64{},
		met: map[string]uint64{}, changed: make(chan struct{}), wake: make(chan struct{}, 1), elects: true,
	}
	c.durable.Store(&rule{})
	return c
}

const (
	stepPause = 10 * time.Millisecond // minimum time between two steps
	// busyInterval and idleInterval are the maximum time between two steps while the election is busy and idle. Run
	// needs a timer because no event signals that a peer has stopped reporting.
	busyEvery, idleEvery = 100 * time.Millisecond, time.Second
	// saveTimeout bounds a commit of the vote. A region whose database does not respond cannot vote.
	saveTimeout = 5 * time.Second
	// saveRetryDelay is the pause after a failed save. On a nearly full disk, each attempt uses up some of the
	// remaining space.
	savePause = time.Second
)

// Run takes part in the election, driven by the peers' reports, until ctx is cancelled.
func (c *Election) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		v := &view{}
		seen, begun := c.look(v), time.Now()
		if v.Local != nil {
			c.step(ctx, v)
		}
		changed, wait := seen.Changed(), busyEvery
		if !c.busy() {
			changed, wait = seen.StatusChanged(), c.due(v)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-c.wake:
		case <-time.After(wait):
		}
		if early := stepPause - time.Since(begun); early > 0 {
			select {
			case <-ctx.Done():
			case <-time.After(early):
			}
		}
	}
	return nil
}

// busy reports whether a vote recovery, a ballot, a takeover or a membership change is in progress. These can wait for
// entries to be replicated, so Run must then wake on every change of log positions.
func (c *Election) busy() bool {
	a := c.vote.Assignment
	return !c.votes || !c.valid || c.reason != "" || !c.wanted.IsZero() || c.ballot != (region.Ballot{}) || a != nil && a.Reconfiguring()
}

// idleTimeout returns how long an idle election may sleep: until the next peer would count as absent, and at most
// idleInterval.
func (c *Election) due(v *view) time.Duration {
	wait := idleEvery
	for _, p := range v.Peers {
		if p.Silent < position.Absent {
			wait = min(wait, position.Absent-p.Silent)
		}
	}
	return max(wait, stepPause)
}

// step runs the acceptor, the proposer and the leader once against v, and publishes the resulting state.
func (c *Election) step(ctx context.Context, v *view) {
	c.observe(v)
	if c.recall(ctx, v) {
		v.vote = c.vote
		next := c.follow(v)
		if next.Assignment != c.vote.Assignment {
			// Saving takes time, and the old leader must not renew its lease on the old vote meanwhile. So withhold the
			// vote from reports first. Then check again, because the leader may have reported since v was taken.
			c.report(v, false)
			c.look(v)
			next = c.follow(v)
		}
		if next = c.propose(v, next); next != c.vote {
			c.save(ctx, next)
		}
	}
	v.vote = c.vote
	c.lead(v)
	why, elects := c.trouble(v)
	relief := c.relieved(v)
	if why != c.reason || elects != c.elects || relief != c.relief {
		c.update(func() { c.reason, c.elects, c.relief = why, elects, relief })
	}
	c.report(v, c.votes && c.cycle > 0)
}

// saveVote stores next and, on success, makes it the current vote. A vote must be durable before it is reported, or an
// acceptor could break its promise after a crash.
func (c *Election) save(ctx context.Context, next region.Vote) {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	if err := c.store.SaveVote(ctx, next, c.cycle); err != nil {
		c.cfg.Logger.Debug("the vote cannot be saved", "err", err)
		c.cycle, c.saveAt = 0, time.Now().Add(savePause) // the outcome is unknown, so read the vote again
		return
	}
	c.cycle++
	if a := next.Assignment; a != c.vote.Assignment && a != nil {
		c.wanted = time.Time{}
		c.cfg.Logger.Info("accepted an assignment of handle leaders", "version", a.Version, "leaders", a.String())
	}
	c.accept(next.Assignment, false)
	c.update(func() { c.vote = next })
}

// update calls change with mu held, and wakes all goroutines that wait on c.changed.
func (c *Election) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}

// abandonBallot discards this process's ballot and proposal.
func (c *Election) backOff() { c.ballot, c.proposal = region.Ballot{}, nil }

// delayNextBallot delays this region's next ballot by a random time, so that another region's ballot can finish. Proposers that
// keep outbidding each other would never succeed.
func (c *Election) yield() { c.retryAt = time.Now().Add(turnAfter + rand.N(turnAfter/2)) }
