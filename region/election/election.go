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

// Store keeps the region's vote: see package store.
type Store interface {
	Vote(ctx context.Context) (v region.Vote, cycle int64, err error)
	SaveVote(ctx context.Context, v region.Vote, cycle int64) error
}

// Config says who votes.
type Config struct {
	Region  string       // or region.Witness, which decides nothing and wants nothing
	Process string       // a unique name of this process, as in its reports
	Logger  *slog.Logger // defaults to none
}

// Election is one region's part in the agreement. Create it with New, then call Run once.
type Election struct {
	cfg     Config
	store   Store
	tracker *position.Tracker
	started time.Time

	// These belong to Run's goroutine.
	cycle    int64     // of the vote in the database; 0 if it is not known
	saveAt   time.Time // no vote is saved before
	blank    bool      // the database has forgotten the vote
	replaced uint64
	ballot   region.Ballot    // that this process has begun; zero if there is none
	proposal *region.Proposal // in that ballot; nil until enough have promised
	retryAt  time.Time
	learned  crdt.Vector // what to store before voting again; nil until enough peers have told
	from     set         // these
	before   *before
	able     map[string]time.Time // since when a region is
	listed   map[string]time.Time // when a peer was last in topology.yaml, at the latest
	dropped  set                  // those that no longer are
	wanted   time.Time            // since when this region wishes for another assignment
	wasAble  time.Time            // when this region last was
	unable   bool                 // it has not been for a while

	durable atomic.Pointer[rule]

	mu      sync.Mutex
	vote    region.Vote
	votes   bool   // the region knows its vote
	valid   bool   // enough members have accepted the assignment
	reason  string // why claims cannot be decided now; "" if they can
	elects  bool   // that need not last: enough regions are in reach, or nobody has looked yet
	relief  bool   // another member could decide in this region's place
	leaving bool
	terms   map[string]*term  // by home: those of this process
	ended   map[string]uint64 // by home, the last of those that has ended
	met     map[string]uint64 // by home, the latest term that Overtaken has reported
	asked   []question
	changed chan struct{} // closed and replaced when anything after mu changes
	wake    chan struct{} // a step is due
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
	stepPause = 10 * time.Millisecond // least time between two steps
	// The most is that while something is under way, and otherwise: silence is no event.
	busyEvery, idleEvery = 100 * time.Millisecond, time.Second
	// saveTimeout bounds a commit of the vote. A region whose database does not answer cannot vote.
	saveTimeout = 5 * time.Second
	// savePause follows a failure: each attempt takes some of the room that a full disk has left.
	savePause = time.Second
)

// Run follows the reports of the peers until ctx is cancelled.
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

// busy reports whether something is under way, which may rest on what the regions store.
func (c *Election) busy() bool {
	a := c.vote.Assignment
	return !c.votes || !c.valid || c.reason != "" || !c.wanted.IsZero() || c.ballot != (region.Ballot{}) || a != nil && a.Changes()
}

// due is how long nothing is to be done unless something changes.
func (c *Election) due(v *view) time.Duration {
	wait := idleEvery
	for _, p := range v.Peers {
		if p.Silent < position.Absent {
			wait = min(wait, position.Absent-p.Silent)
		}
	}
	return max(wait, stepPause)
}

// step draws the conclusions from what is seen now.
func (c *Election) step(ctx context.Context, v *view) {
	c.observe(v)
	if c.recall(ctx, v) {
		v.vote = c.vote
		next := c.follow(v)
		if next.Assignment != c.vote.Assignment {
			// While it is saved, no leader may take this region for a follower, and none that was heard meanwhile is over.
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

// save stores a vote before anybody is told of it.
func (c *Election) save(ctx context.Context, next region.Vote) {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	if err := c.store.SaveVote(ctx, next, c.cycle); err != nil {
		c.cfg.Logger.Debug("the vote cannot be saved", "err", err)
		c.cycle, c.saveAt = 0, time.Now().Add(savePause) // it may have been saved
		return
	}
	c.cycle++
	if is, was := next.Assignment, c.vote.Assignment; is != was && is != nil {
		c.wanted = time.Time{}
		c.cfg.Logger.Info("who decides about handles", "version", is.Version, "leaders", is.String())
	}
	c.accept(next.Assignment, false)
	c.update(func() { c.vote = next })
}

// update changes what others may read, and wakes who waits for it.
func (c *Election) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}

// backOff gives up the ballot of this region.
func (c *Election) backOff() { c.ballot, c.proposal = region.Ballot{}, nil }

// yield gives the proposal of another region time: if all went on, none might succeed.
func (c *Election) yield() { c.retryAt = time.Now().Add(turnAfter + rand.N(turnAfter/2)) }
