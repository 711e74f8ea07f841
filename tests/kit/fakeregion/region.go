// Package fakeregion provides an in-memory region for tests of the HTTP API and its clients. It plans and applies
// writes as a real region does, but has no database, log or peers.
package fakeregion

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// Region implements the writer, reader, position and ledger interfaces that package api depends on.
type Region struct {
	memrows.Reader
	self crdt.Origin

	mu                 sync.Mutex
	numStockFreezes    uint32 // the number of times that the region's stock was frozen; each time opens a new escrow account
	rows               memrows.Rows
	idempotencyResults map[string]*state.RowChange[state.StoredResult]
	activeErasures     region.ErasureIndex // the data that erasure requests cover; the fake region never finishes an erasure
	vector             crdt.Vector
	numEvents          uint64 // the number of events in this region's log
	seqStoredByPeers   uint64 // the sequence number up to which numPeersStoringLog peers have stored this region's log
	numPeersStoringLog int
	faults             Faults
	numWaitCalls       int // the number of calls that have begun to wait for a version vector
}

// Faults describes the failures and peers that a Region pretends to have.
type Faults struct {
	NotReadyReason     string   // the reason why the region is not ready; "" if it is ready
	ReadError          error    // the error that every read returns
	WriteError         error    // the error that every write returns, without taking effect
	NumRegisteredPeers int      // the number of registered peers
	UnreachablePeers   []string // the peers that are unreachable
	RelayRegions       []string // the regions through which a request can be relayed to another region
	PeerRunsOlderBuild bool     // whether a peer runs an older build that does not normalize handles
	PeersSharingStock  []string // the peers that receive a share of added stock and never transfer it back
}

// New returns an empty region with no peers.
func New(name string) *Region {
	r := &Region{self: crdt.Origin{Region: name, Epoch: 1}, rows: memrows.Rows{}, idempotencyResults: state.NewRows().Idempotency, vector: crdt.Vector{}}
	r.Reader = r.read
	return r
}

// SetFaults replaces the failures and peers that the region pretends to have.
func (r *Region) SetFaults(t Faults) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.faults = t
}

// MarkApplied advances the region's version vector to cover v, as if it had applied those entries from peers.
func (r *Region) MarkApplied(v crdt.Vector) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.vector = r.vector.Clone()
	r.vector.Join(v)
}

// MarkStoredByPeers pretends that the given number of peers have stored r's log up to seq.
func (r *Region) MarkStoredByPeers(seq uint64, peers int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seqStoredByPeers, r.numPeersStoringLog = seq, peers
}

// Do commits one write in a log entry of its own.
func (r *Region) Do(_ context.Context, w region.Write) (region.Result, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.faults.WriteError != nil {
		return region.Result{}, r.faults.WriteError
	}
	rows := state.NewRows()
	rows.Idempotency, rows.Context = r.idempotencyResults, state.TxContext{Now: time.Now(), Applied: r.vector, GenerationsEnabled: true}
	rows.AddWriteReads(&w)
	if r.rows.LoadReadSet(rows); rows.AddExpiryReads(&w) {
		r.rows.LoadReadSet(rows)
	}
	plan := state.NewPlan(state.NewTx(r.self.Region, rows), region.Entry{
		Origin: r.self, Seq: r.vector[r.self] + 1, Deps: r.vector, FirstOrdinal: r.numEvents + 1, CommittedAt: time.Now(),
	}, 0, state.HLC)
	plan.ActiveErasures, plan.EscrowAccounts = r.activeErasures, r.escrowAccounts()
	result, err := plan.PlanWrite(&w)
	if _, failed := errors.AsType[*region.ConditionError](err); failed {
		result.Vector = r.vector
	}
	if err != nil || result.Replayed {
		return result, err
	}
	for _, c := range memrows.Changes(rows) {
		r.rows.Apply(c)
	}
	if w.Op == region.StartErasure {
		r.activeErasures.Add(w.Key, w.Erasure.Subject)
	}
	r.vector, r.numEvents = plan.VectorAfterCommit(), r.numEvents+uint64(len(plan.Entry.Events))
	result.Vector = r.vector
	if once := r.idempotencyResults[w.Idempotency.Key]; once != nil {
		once.New.Result.Vector = r.vector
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
