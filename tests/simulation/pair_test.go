package simulation

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
)

// pair is two regions that write, merge what the other wrote, and have faults.
type pair struct {
	t          testing.TB
	chance     *rand.Rand
	now        time.Time
	writers    map[uuid.UUID]int
	regions    []*party
	transcript strings.Builder // the results of the current step

	indexedItems map[region.Class]int // how many items the queries of indexes have returned
}

// party is one of the regions.
type party struct {
	name    string
	server  server
	store   node.Store
	kill    func()
	session writer.Session
}

// play draws a history and returns the results of each step.
func play(t testing.TB, seed uint64, create func(testing.TB, string) server) (results []string) {
	w := &pair{t: t, chance: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1000, 0).UTC(), writers: map[uuid.UUID]int{}, indexedItems: map[region.Class]int{}}
	for _, name := range []string{"us", "eu"} {
		p := &party{name: name, server: create(t, name)}
		w.regions = append(w.regions, p)
		w.restart(p, p)
		w.softDeletePrefs(p)
		w.buildIndexes(p, p)
	}
	steps := []struct {
		name string
		do   func(p, other *party)
		odds int
	}{
		{"write", w.write, 20},
		{"write indexed values", w.writeIndexed, 10},
		{"build indexes", w.buildIndexes, 10},
		{"merge", w.merge, 20},
		{"join", w.join, 3},
		{"collect fields", w.collectFields, 3},
		{"collect texts", w.collectTexts, 3},
		{"purge tombstones", w.purgeTombstones, 4},
		{"trim", w.trim, 3},
		{"erase", w.erase, 5},
		{"keep", w.keep, 3},
		{"epoch", w.epoch, 1},
		{"restart", w.restart, 1},
		{"copy", w.copy, 1},
		{"fail", w.fail, 4},
		{"meet", w.meet, 3},
	}
	var drawn []int
	for i, step := range steps {
		drawn = append(drawn, slices.Repeat([]int{i}, step.odds)...)
	}
	for n := range 100 {
		i, step := w.chance.IntN(2), steps[drawn[w.chance.IntN(len(drawn))]]
		w.transcript.Reset()
		w.logf("%d %s in %s", n, step.name, w.regions[i].name)
		w.now = w.now.Add(time.Second)
		step.do(w.regions[i], w.regions[1-i])
		w.look(w.regions[i])
		results = append(results, w.transcript.String())
	}
	for _, p := range w.regions {
		p.session.Close()
	}
	for _, d := range w.indexDefinitions() {
		if w.indexedItems[d.Class] == 0 {
			t.Errorf("no query of an index of the class %s has found anything", d.Class)
		}
	}
	return results
}

func (w *pair) logf(format string, args ...any) { fmt.Fprintf(&w.transcript, format+"\n", args...) }

// failure reduces an error to the part that callers distinguish.
func failure(err error) (kinds []string) {
	for _, kind := range []error{region.ErrFenced, region.ErrUnavailable, region.ErrTrimmed, store.ErrUnknownOutcome} {
		if errors.Is(err, kind) {
			kinds = append(kinds, kind.Error())
		}
	}
	if err != nil {
		kinds = append(kinds, fmt.Sprintf("refused %t, busy %t, no room %t", store.IsDataError(err), store.IsLockTimeout(err), store.IsDiskFull(err)))
	}
	return kinds
}

// restart begins a new process.
func (w *pair) restart(p, _ *party) {
	if p.kill != nil {
		p.kill()
	}
	p.store, p.kill = p.server.start()
	w.acquire(p)
}

// copy has the region go on with a copy of its database.
func (w *pair) copy(p, _ *party) {
	p.session.Close()
	p.kill()
	p.server.copy()
	p.kill = nil
	w.restart(p, nil)
}

func (w *pair) acquire(p *party) {
	s, err := p.store.Acquire(context.Background(), 10*time.Second)
	if err != nil {
		w.t.Fatalf("%s: %v", p.name, err)
	}
	w.writers[s.ID()] = len(w.writers) + 1
	w.logf("the last writer was %d, moved %t", w.writers[s.PreviousSessionID()], s.DatabaseMismatchReason() != "")
	must(w.t, s.ConfirmDurable(context.Background()))
	s.EnableReads()
	p.session = s
}

func (p *party) applied() crdt.Vector {
	v := crdt.Vector{p.session.Head().Origin: p.session.Head().Seq}
	for log, at := range p.session.Positions() {
		v[log] = at.Applied
	}
	return v
}

// commit commits, and looks for the outcome if that is unknown.
func (w *pair) commit(p *party, c *store.Commit) {
	head, err := p.session.Head(), p.session.Commit(context.Background(), c)
	w.logf("committed: %v", failure(err))
	if errors.Is(err, store.ErrUnknownOutcome) {
		w.settle(p, c, head)
	}
}

func (w *pair) settle(p *party, c *store.Commit, head store.LogHead) {
	p.session.Close()
	w.acquire(p)
	if c.LastLocalEntry() != nil {
		wrote, err := p.session.WasCommitted(c.LastLocalEntry(), head)
		w.logf("wrote %t: %v", wrote, failure(err))
	}
}

func (w *pair) write(p, _ *party) { w.commit(p, w.plan(p)) }

// newRows has so low a limit that records of two rows are hidden when they are deleted.
func (p *party) newRows() *state.Rows {
	rows := state.NewRows()
	rows.Context = state.TxContext{Applied: p.applied(), Format: p.session.Head().MaxAppliedFormat, MaxPurgedRowsPerTx: 1}
	return rows
}

// plan makes writes of all classes, as the writer does.
func (w *pair) plan(p *party, group ...region.Write) *store.Commit {
	rows := p.newRows()
	rows.Context.Now, rows.Context.GenerationsEnabled = w.now, w.chance.IntN(4) > 0
	for range 1 + w.chance.IntN(5) {
		group = append(group, w.draw())
	}
	for i := range group {
		rows.AddWriteReads(&group[i])
	}
	must(w.t, p.session.LoadReadSet(context.Background(), rows))
	for i := range group {
		rows.AddExpiryReads(&group[i])
	}
	must(w.t, p.session.LoadReadSet(context.Background(), rows))
	head := p.session.Head()
	plan := state.NewPlan(state.NewTx(p.name, rows), region.Entry{
		Origin: head.Origin, Seq: head.Seq + 1, Deps: p.applied(), FirstOrdinal: head.Ordinal + 1, CommittedAt: w.now,
	}, head.MaxPurgedStamp, state.HLC)
	plan.EscrowAccounts = region.EscrowAccounts{Own: p.session.EscrowAccount().Name, Peers: []region.PeerAccount{{Name: crdt.Origin{Region: "ap", Epoch: 1}, Epoch: 1, Available: true, LogVerified: true}}}
	for i := range group {
		for line := range group[i].SingleWrites() {
			if line.Op == region.UnreserveHandle || line.Class() == region.Handle && group[i].Op == region.AtomicBatch {
				line.Handle.Reservation = region.ParseHandleState(rows.Handle[line.Key].New).WrittenAt
			}
		}
		result, err := plan.PlanWrite(&group[i])
		if errors.Is(err, state.ErrPartialBatch) {
			w.t.Fatalf("%+v: %v", group[i], err)
		}
		w.logf("%+v: %+v, %v", group[i], result, err)
	}
	for _, cell := range rows.Idempotency {
		if !cell.Old.KeyAlreadyUsed() && cell.New.KeyAlreadyUsed() {
			cell.New.Result.Vector = plan.VectorAfterCommit()
		}
	}
	c := &store.Commit{Rows: rows, LedgerDelta: &plan.Ledger}
	if len(plan.Entry.Events) > 0 {
		plan.Entry.Encode(nil, head.Checksum)
		c.LocalEntries = []*region.Entry{&plan.Entry}
	}
	return c
}

// name is one of few, so that most writes meet others.
func (w *pair) name() string { return []string{"a", "B", "é", "a b", "a/é"}[w.chance.IntN(5)] }

func (w *pair) draw() region.Write {
	op := w.drawLine()
	if w.chance.IntN(6) == 0 {
		op = region.Write{Op: region.AtomicBatch}
		for range 1 + w.chance.IntN(5) {
			op.BatchWrites = append(op.BatchWrites, w.drawLine())
		}
	}
	if w.chance.IntN(3) == 0 {
		op.Idempotency = region.Idempotency{Key: fmt.Sprint(w.chance.IntN(20)), Hash: region.Checksum{1}}
	}
	return op
}

func (w *pair) drawLine() region.Write {
	op := region.Write{Op: region.Op(1 + w.chance.IntN(int(region.AtomicBatch))), Key: w.name(), Member: w.name(), Value: fmt.Sprint(w.chance.IntN(3)), Amount: int64(w.chance.IntN(9) - 4)}
	op.Text.Offset, op.Text.RemoveCount = w.chance.IntN(3)+region.EndOfText, w.chance.IntN(2)
	op.Fields = []region.Field{{Name: w.name(), Value: op.Value}, {Name: w.name(), Null: true}}
	if w.chance.IntN(8) == 0 {
		return region.Write{Op: region.AddStock + region.Op(w.chance.IntN(4)), Key: op.Key, Amount: 1 + w.chance.Int64N(9), Stock: region.StockArgs{Recipient: crdt.Origin{Region: "ap", Epoch: 2}, UnitsAlreadyReceived: 3}}
	}
	if w.chance.IntN(8) == 0 {
		op.Op, op.RecordClass = region.DeleteRecord, region.Classes()[w.chance.IntN(len(region.Classes()))]
	}
	switch n := w.chance.IntN(12); {
	case op.Class() == 0 || op.RecordClass != 0 && !op.RecordClass.Deletable():
		op.Op, op.RecordClass = region.DeleteRecord, region.Tags
	case op.Class() == region.Handle:
		op.Handle.ReserveFor = []region.BatchID{"", "", region.BatchID(op.Key + "@us"), region.BatchID(op.Key + "@eu")}[n%4]
	case n < 2:
		op.MustExist = true
	case n < 4:
		op.Expires = region.ExpiryAt(w.now.Add(time.Duration(w.chance.IntN(30)) * time.Second))
	case n == 4:
		op.Expires = region.NeverExpires
	}
	return op
}
