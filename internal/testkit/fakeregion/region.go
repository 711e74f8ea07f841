// Package fakeregion is a region in memory, for tests of what answers from one: it plans and
// applies writes as a real region does, and has no database, log or peers.
package fakeregion

import (
	"context"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/testkit/memrows"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Region is the writer, the reader, the positions and the books of an API.
type Region struct {
	memrows.Reader
	self crdt.Origin

	mu      sync.Mutex
	frozen  uint32 // tills
	rows    memrows.Rows
	once    map[string]*state.Cell[state.Answer]
	erasing region.Subjects // for ever: r deletes nothing
	vector  crdt.Vector
	events  uint64 // in this region's log
	stored  uint64 // of this region's log, at storing peers
	storing int
	trouble Trouble
	waits   int // that have begun
}

// Trouble is what a test makes a region suffer from.
type Trouble struct {
	NotReady    string   // the reason, or "" for ready
	ReadError   error    // of every read
	WriteError  error    // of every write, before it has an effect
	Registered  int      // peers
	Unreachable []string // regions not heard of
	Between     []string // regions that can pass a request on
	Older       bool     // a peer runs a build that stores names of handles as they are written
	Sharing     []string // regions to which an add gives their share of a stock, and that never give it back
}

// New returns an empty region with no peers.
func New(name string) *Region {
	r := &Region{self: crdt.Origin{Region: name, Epoch: 1}, rows: memrows.Rows{}, once: state.NewRows().Once, vector: crdt.Vector{}}
	r.Reader = r.read
	return r
}

// Suffer replaces the trouble that r is in.
func (r *Region) Suffer(t Trouble) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.trouble = t
}

// Apply makes r have applied v, as if it had come from peers.
func (r *Region) Apply(v crdt.Vector) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.vector = r.vector.Clone()
	r.vector.Join(v)
}

// Acknowledge makes so many peers store r's log up to seq.
func (r *Region) Acknowledge(seq uint64, peers int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stored, r.storing = seq, peers
}

// Do commits one write, in an entry of its own.
func (r *Region) Do(_ context.Context, w region.Write) (region.Result, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.trouble.WriteError != nil {
		return region.Result{}, r.trouble.WriteError
	}
	rows := state.NewRows()
	rows.Once, rows.Basis = r.once, state.Basis{Applied: r.vector, Generations: true}
	rows.Want(&w)
	if r.rows.Fill(rows); rows.WantEnded(&w, time.Now()) {
		r.rows.Fill(rows)
	}
	plan := state.NewPlan(state.NewCycle(r.self.Region, rows), region.Entry{
		Origin: r.self, Seq: r.vector[r.self] + 1, Deps: r.vector, FirstOrdinal: r.events + 1, CommittedAt: time.Now(),
	}, 0, state.HLC)
	plan.Erasing, plan.Tills = r.erasing, r.tills()
	result, err := plan.Do(&w)
	if err != nil || result.Replayed {
		return result, err
	}
	for _, c := range memrows.Changes(rows) {
		r.rows.Apply(c)
	}
	if w.Op == region.OrderErasure {
		r.erasing.Add(w.Key, w.Erasure.Subject)
	}
	r.vector, r.events = plan.Vector(), r.events+uint64(len(plan.Entry.Events))
	result.Vector = r.vector
	if once := r.once[w.Once.Key]; once != nil {
		once.Now.Result.Vector = r.vector
	}
	return result, nil
}

// DoAll commits writes one after the other.
func (r *Region) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	results, errs := make([]region.Result, len(ws)), make([]error, len(ws))
	for i, w := range ws {
		results[i], errs[i] = r.Do(ctx, w)
	}
	return results, errs
}
