package state_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// replica is a region without a database: it keeps its rows in maps, and stores what
// a transaction changed as the store does.
type replica struct {
	origin  crdt.Origin
	mode    state.ClockMode
	rows    *state.Rows
	ledger  map[state.LedgerKey]state.EventCounts
	lost    []state.Conflict
	owed    map[state.LedgerKey]int64 // own events that joins dropped and did not record, less those that they brought
	applied crdt.Vector
	log     []*region.Entry
	ordinal uint64
	floor   crdt.Stamp
	sum     region.Checksum

	careless bool // it waits for nothing but the adds that an entry takes away
}

func newReplica(name string, mode state.ClockMode) *replica {
	return &replica{
		origin: crdt.Origin{Region: name, Epoch: 1}, mode: mode, rows: state.NewRows(),
		ledger: map[state.LedgerKey]state.EventCounts{}, owed: map[state.LedgerKey]int64{}, applied: crdt.Vector{},
	}
}

// fill copies the rows of the read set from the replica, as their old and their new state.
func (r *replica) fill(rows *state.Rows) {
	fill(rows.Profile, r.rows.Profile, same)
	fill(rows.Handle, r.rows.Handle, same)
	fill(rows.Prefs, r.rows.Prefs, same)
	fill(rows.Counter, r.rows.Counter, func(c crdt.Shares) crdt.Shares { return maps.Clone(c) })
	fill(rows.Tags, r.rows.Tags, func(d crdt.Dots) crdt.Dots { return append(crdt.Dots(nil), d...) })
	fill(rows.Idempotency, r.rows.Idempotency, same)
	for key := range rows.Text {
		rows.Text[key] = text.New(nil)
		if kept := r.rows.Text[key]; kept != nil {
			rows.Text[key] = text.New(slices.Collect(kept.Runs()))
		}
	}
}

func same[T any](v T) T { return v }

func fill[K comparable, T any](wanted, kept map[K]*state.RowChange[T], clone func(T) T) {
	for key, cell := range wanted {
		if row := kept[key]; row != nil {
			cell.Old, cell.New = clone(row.New), clone(row.New)
		}
	}
}

func (r *replica) keep(rows *state.Rows, account *state.LedgerDelta) {
	maps.Copy(r.rows.Profile, rows.Profile)
	maps.Copy(r.rows.Handle, rows.Handle)
	maps.Copy(r.rows.Prefs, rows.Prefs)
	maps.Copy(r.rows.Counter, rows.Counter)
	maps.Copy(r.rows.Tags, rows.Tags)
	maps.Copy(r.rows.Idempotency, rows.Idempotency)
	for key, doc := range rows.Text {
		if runs := slices.Collect(doc.Runs()); len(runs) > 1 { // it was edited
			r.rows.Text[key] = text.New(runs)
		}
	}
	for key, t := range account.EventCounts {
		sum := r.ledger[key]
		sum.Committed += t.Committed
		sum.Merged += t.Merged
		for _, v := range crdt.Verdicts() {
			sum.Add(v, t.Count(v))
		}
		r.ledger[key] = sum
	}
	r.lost = append(r.lost, account.Conflicts...)
}

// write commits a group at the physical time now.
func (r *replica) write(now time.Time, writes ...region.Write) ([]region.Result, []error) {
	rows := state.NewRows()
	for i := range writes {
		rows.AddWriteReads(&writes[i])
	}
	r.fill(rows)
	p := state.NewPlan(state.NewTx(r.origin.Region, rows), region.Entry{
		Origin: r.origin, Seq: uint64(len(r.log)) + 1, Deps: r.applied.Clone(), FirstOrdinal: r.ordinal + 1, CommittedAt: now,
	}, r.floor, r.mode)
	results, errs := make([]region.Result, len(writes)), make([]error, len(writes))
	for i := range writes {
		results[i], errs[i] = p.PlanWrite(&writes[i])
	}
	r.keep(p.Rows, &p.Ledger)
	if len(p.Entry.Events) > 0 {
		p.Entry.Encode(nil, r.sum)
		r.sum = p.Entry.Checksum
		r.ordinal += uint64(len(p.Entry.Events))
		r.log = append(r.log, &p.Entry)
		r.applied[r.origin] = p.Entry.Seq
	}
	return results, errs
}

// receive applies e, which must be the next of its log, after a trip through the
// encoding. It reports false if e depends on what is not applied yet (I6).
func (r *replica) receive(e *region.Entry) bool {
	needs := e.Deps
	if r.careless {
		needs = e.RequiredDeps()
	}
	if r.applied[e.Origin] != e.Seq-1 || !r.applied.Covers(needs) {
		return false
	}
	e, err := region.Decode(e.Payload)
	if err != nil {
		panic(err)
	}
	rows := state.NewRows()
	rows.AddEntryReads(e)
	r.fill(rows)
	c := state.NewTx(r.origin.Region, rows)
	c.ApplyEntries(e)
	r.keep(c.Rows, &c.Ledger)
	r.applied[e.Origin] = e.Seq
	return true
}

// text shows the replicated state, for comparison.
func (r *replica) text() map[string]string {
	out := map[string]string{}
	for k, c := range r.rows.Profile {
		out["profile "+k] = fmt.Sprint(c.New)
	}
	for k, c := range r.rows.Handle {
		out["handle "+k] = fmt.Sprint(c.New)
	}
	for m, c := range r.rows.Prefs {
		if !c.New.Empty() {
			out[prefsText(m)] = fmt.Sprint(c.New)
		}
	}
	for k, c := range r.rows.Counter {
		if len(c.New) > 0 {
			out["counter "+k] = fmt.Sprint(c.New)
		}
	}
	for m, c := range r.rows.Tags {
		dots := map[crdt.Origin]crdt.Dot{}
		for _, d := range c.New {
			dots[d.Origin] = d
		}
		if len(dots) > 0 {
			out[fmt.Sprint("tags ", m)] = fmt.Sprint(dots)
		}
	}
	for k, doc := range r.rows.Text {
		out["text "+k] = doc.String()
	}
	return out
}

func prefsText(m state.Member) string { return fmt.Sprint("prefs ", m) }

// live counts the stored events of the replica's own logs.
func (r *replica) live() map[state.LedgerKey]int64 {
	n := map[state.LedgerKey]int64{}
	count := func(class region.Class, o crdt.Origin) {
		if o.Region == r.origin.Region {
			n[state.LedgerKey{Origin: o, Class: class}]++
		}
	}
	for _, c := range r.rows.Profile {
		count(region.Profile, c.New.Origin)
	}
	for _, c := range r.rows.Handle {
		count(region.Handle, c.New.Origin)
	}
	for _, c := range r.rows.Prefs {
		count(region.Prefs, c.New.Origin)
	}
	for _, c := range r.rows.Tags {
		for _, d := range c.New {
			count(region.Tags, d.Origin)
		}
	}
	return n
}

// reborn goes on as another epoch, with the state that the replica has (I14).
func (r *replica) reborn(epoch uint32) {
	r.origin.Epoch, r.ordinal, r.sum, r.log = epoch, 0, region.Checksum{}, nil
}

// clone is an independent copy.
func (r *replica) clone() *replica {
	c := *r
	c.rows = state.NewRows()
	wanted(c.rows.Profile, r.rows.Profile)
	wanted(c.rows.Handle, r.rows.Handle)
	wanted(c.rows.Prefs, r.rows.Prefs)
	wanted(c.rows.Counter, r.rows.Counter)
	wanted(c.rows.Tags, r.rows.Tags)
	wanted(c.rows.Idempotency, r.rows.Idempotency)
	maps.Copy(c.rows.Text, r.rows.Text)
	r.fill(c.rows)
	c.ledger, c.owed = maps.Clone(r.ledger), maps.Clone(r.owed)
	c.lost, c.log = slices.Clone(r.lost), slices.Clone(r.log)
	c.applied = r.applied.Clone()
	return &c
}

func wanted[K comparable, T any](wanted, kept map[K]*state.RowChange[T]) {
	for key := range kept {
		wanted[key] = new(state.RowChange[T])
	}
}
