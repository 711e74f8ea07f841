package election_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/election"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/topology"
)

// world has regions that do nothing but agree. It runs in a synctest bubble.
type world struct {
	topology *topology.Topology
	running  sync.WaitGroup

	mu        sync.Mutex
	members   map[string]*member
	cut       map[string]bool // from whom nothing comes and goes
	deaf      map[string]bool // regions that receive no reports, but still send theirs
	severed   func(a, b string) bool
	lags      func(from, to string) bool // reports arrive, and the log does not
	delay     func() time.Duration
	slowest   atomic.Int64 // nanoseconds that a vote may take to be saved
	idle      atomic.Bool  // no client asks anything
	stale     string       // the first response that was older than another
	terms     map[string]uint64
	responded map[string]crdt.Vector // by home, the decisions that clients know of
	epochs    uint32                 // of all regions together
}

// sever cuts the links between some members and all others.
func (w *world) sever(some ...string) {
	w.do(func() {
		w.severed = func(a, b string) bool { return slices.Contains(some, a) != slices.Contains(some, b) }
	})
}

// heal lets all reach each other.
func (w *world) heal() {
	w.sever()
	w.do(func() { clear(w.cut); clear(w.deaf) })
}

// member is a region's process, with a database of its own.
type member struct {
	world    *world
	name     string
	disk     *disk
	tracker  *position.Tracker
	election *election.Election
	ctx      context.Context
	kill     context.CancelFunc
	last     map[string]time.Time // when the last report arrives, by region
}

// disk has a vote, and logs.
type disk struct {
	own      crdt.Origin
	stored   crdt.Vector
	takes    func() time.Duration // to save it
	full     atomic.Bool
	mu       sync.Mutex
	vote     region.Vote
	revision int64
}

func (d *disk) LoadVote(context.Context) (region.Vote, int64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.vote, d.revision, nil
}

func (d *disk) SaveVote(_ context.Context, v region.Vote, revision int64) error {
	time.Sleep(d.takes())
	if d.full.Load() {
		return region.ErrUnavailable
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.revision != revision {
		return region.ErrFenced
	}
	d.vote, d.revision = v, revision+1
	return nil
}

// dice returns numbers below n, to any goroutine.
func dice(seed, stream uint64) func(n int) int {
	var mu sync.Mutex
	source := rand.New(rand.NewPCG(seed, stream))
	return func(n int) int {
		mu.Lock()
		defer mu.Unlock()
		return source.IntN(n)
	}
}

func newWorld(seed uint64, names ...string) *world {
	chance := dice(seed, 0)
	t := &topology.Topology{Handles: topology.HandleSharding{Shards: len(names), ShardsByHome: map[string]string{}}}
	for i, name := range names {
		if name == region.Witness {
			t.Witness = &topology.Witness{}
			continue
		}
		t.Regions = append(t.Regions, topology.Region{Name: name})
		t.Handles.ShardsByHome[name] = fmt.Sprint(i)
	}
	w := &world{topology: t, members: map[string]*member{}, cut: map[string]bool{}, deaf: map[string]bool{}, terms: map[string]uint64{}, responded: map[string]crdt.Vector{}}
	w.lags = func(string, string) bool { return false }
	w.sever()
	w.delay = func() time.Duration { return time.Duration(20+chance(60)) * time.Millisecond }
	for _, name := range names {
		w.start(name, w.disk(name))
	}
	return w
}

// disk is a new one. Some are slow now and then.
func (w *world) disk(name string) *disk {
	chance := dice(uint64(len(w.members)), uint64(name[0]))
	w.epochs++
	own := crdt.Origin{Region: name, Epoch: w.epochs}
	return &disk{own: own, stored: crdt.Vector{own: 0}, takes: func() time.Duration {
		if chance(4) > 0 {
			return 2 * time.Millisecond
		}
		return time.Duration(chance(int(w.slowest.Load()) + 1))
	}}
}

// start runs a region's process.
func (w *world) start(name string, d *disk) {
	process := fmt.Sprint(name, "-", rand.Uint64())
	m := &member{world: w, name: name, disk: d, tracker: position.New(name, process, time.Now), last: map[string]time.Time{}}
	m.ctx, m.kill = context.WithCancel(context.Background())
	m.tracker.SetMembership(w.topology.World())
	m.store(nil)
	m.election = election.New(election.Config{Region: name, ProcessID: process}, d, m.tracker)
	w.mu.Lock()
	w.members[name] = m
	w.mu.Unlock()
	w.running.Go(func() { _ = m.election.Run(m.ctx) })
	w.running.Go(func() { _ = m.tracker.PublishReports(m.ctx, m) })
	w.running.Go(func() {
		for m.ctx.Err() == nil {
			m.tracker.RecordWriterHeartbeat()
			time.Sleep(time.Second)
		}
	})
	w.running.Go(m.ask)
}

// PublishReport brings a report to every other region that can be reached.
func (m *member) PublishReport(r region.Report) error {
	m.world.mu.Lock()
	defer m.world.mu.Unlock()
	for name, other := range m.world.members {
		if name == m.name || m.world.severed(name, m.name) || m.world.cut[name] || m.world.deaf[name] || m.world.cut[m.name] {
			continue
		}
		at := time.Now().Add(m.world.delay())
		if last := m.last[name]; !at.After(last) {
			at = last.Add(1) // a connection keeps the order
		}
		m.last[name] = at
		time.AfterFunc(time.Until(at), func() {
			m.world.mu.Lock()
			lags := m.world.lags(m.name, name)
			m.world.mu.Unlock()
			if m.name != region.Witness && name != region.Witness && !lags {
				other.store(r.Stored) // the log comes as fast as reports
			}
			other.tracker.ObserveReport(r)
		})
	}
	return nil
}

// store adds entries to the disk. With nil it reports to the tracker what is there.
func (m *member) store(entries crdt.Vector) {
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	if m.ctx.Err() != nil || entries != nil && m.disk.stored.Covers(entries) {
		return
	}
	stored, sums := m.disk.stored.Clone(), map[crdt.Origin]region.Checksum{}
	stored.Join(entries)
	m.disk.stored = stored
	for log := range stored {
		sums[log] = region.Checksum{}
	}
	m.tracker.RecordCommit(&position.LocalState{
		Origin: m.disk.own, Head: region.LogHead{Seq: stored[m.disk.own]}, Stored: stored, Applied: stored, Checksums: sums, OwnLogState: recovery.Verified,
	})
}

// appendDecision appends a decision.
func (m *member) appendDecision() region.Position {
	m.disk.mu.Lock()
	p := region.Position{Origin: m.disk.own, Seq: m.disk.stored[m.disk.own] + 1}
	m.disk.mu.Unlock()
	m.store(crdt.Vector{p.Origin: p.Seq})
	return p
}

func (m *member) stored() crdt.Vector {
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	return m.disk.stored
}

// ask reads a handle of each home all the time, or changes it. A response must not be of an earlier term than one that somebody had
// before the question.
func (m *member) ask() {
	for i := 0; m.ctx.Err() == nil; i++ {
		if homes := m.world.topology.RegionNames(); !m.world.idle.Load() {
			m.request(homes[i%len(homes)], i/len(homes)%2 == 0)
		}
		time.Sleep(40 * time.Millisecond)
	}
}

func (m *member) request(home string, leads bool) {
	ctx, cancel := context.WithTimeout(m.ctx, 300*time.Millisecond)
	defer cancel()
	m.world.mu.Lock()
	known, responded := m.world.terms[home], m.world.responded[home].Clone()
	m.world.mu.Unlock()
	guard, err := m.election.Acquire(ctx, m.world.handle(home))
	if err != nil {
		return
	}
	defer guard.Release()
	p, had := region.Position{}, m.stored()
	if leads {
		p = m.appendDecision()
	}
	if guard.Confirm(ctx, p) != nil {
		return
	}
	m.world.mu.Lock()
	defer m.world.mu.Unlock()
	if guard.Term < known && m.world.stale == "" {
		m.world.stale = fmt.Sprintf("%s reads a handle of %s in term %d, after somebody had in term %d", m.name, home, guard.Term, known)
	}
	m.world.terms[home] = max(m.world.terms[home], guard.Term)
	if !had.Covers(responded) && m.world.stale == "" {
		m.world.stale = fmt.Sprintf("%s owns handles of %s by %v, and lacks some of %v", m.name, home, had, responded)
	}
	if leads {
		responded.Join(m.world.responded[home])
		responded.Join(crdt.Vector{p.Origin: p.Seq})
		m.world.responded[home] = responded
	}
}

// handle is one of a home.
func (w *world) handle(home string) string {
	for i := 0; ; i++ {
		if name := fmt.Sprint("h", i); w.topology.Handles.Owner(name) == home {
			return name
		}
	}
}

// do changes the world.
func (w *world) do(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

// restart ends a region's process, and starts the next one on the same database, or on a new one.
func (w *world) restart(name string, lost bool) {
	w.mu.Lock()
	m := w.members[name]
	w.mu.Unlock()
	m.kill()
	d := m.disk
	if lost {
		d = w.disk(name)
	}
	time.Sleep(w.delay())
	w.start(name, d)
}

func (w *world) end() {
	for _, m := range w.members {
		m.kill()
	}
	w.running.Wait()
	time.Sleep(time.Second)
}

// waitForLeaders waits until each home has the wanted owner, and that owner has responded lately.
func (w *world) waitForLeaders(t *testing.T, within time.Duration, owner func(home string) string) {
	t.Helper()
	why := ""
	for begun := time.Now(); time.Since(begun) < within; time.Sleep(50 * time.Millisecond) {
		if why = w.whyUnavailable(owner); why == "" {
			return
		}
	}
	t.Errorf("not after %s: %s", within, why)
}

func (w *world) whyUnavailable(owner func(home string) string) string {
	for _, home := range w.topology.RegionNames() {
		by := owner(home)
		m := w.members[by]
		if a := m.election.Assignment(); a == nil || a.NeedsUnanimity {
			return by + " has not agreed yet"
		}
		homes := m.election.HomeRegionStatuses()
		i := slices.IndexFunc(homes, func(h region.HomeStatus) bool { return h.Home == home })
		if homes[i].Owner != by || homes[i].Term == 0 || m.election.WhyUnavailable() != "" {
			return fmt.Sprintf("%s says %+v, %s", by, homes[i], m.election.WhyUnavailable())
		}
	}
	return ""
}
