package state_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// I7 and I9 hold for deletions and expiries, in whatever order regions apply entries, collect tombstones, join each other's
// snapshots and are restored. In the end nothing is left of deleted records.
func TestLifecycles_ConvergeAndLeaveNothing(t *testing.T) {
	seeds := []uint64{15443} // A snapshot is joined with a tombstone that is older than one which the donor has collected.
	for seed := range histories(150) {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		w := newLifecycleWorld(t, seed)
		for _, k := range w.regions {
			if seed%4 == 0 { // the regions learn one after the other that all are upgraded
				k.format = format.Stock
			}
		}
		steps := []func(*memRegion){w.write, w.write, w.write, w.receive, w.receive, w.receive, w.catchUp, w.collectStable, w.collectStable, w.sweep, w.join, w.backUp, w.restore}
		for range 120 {
			w.now = w.now.Add(time.Duration(w.IntN(3)) * time.Second / 2)
			k := w.regions[w.IntN(3)]
			if w.IntN(20) == 0 {
				k.format = format.Newest
			}
			steps[w.IntN(len(steps))](k)
			w.check(k)
		}
		w.deleteAll()
	}
}

// histories is the number of histories that a test plays: PANGEA_HISTORIES, or else usual.
func histories(usual uint64) uint64 {
	n, _ := strconv.ParseUint(os.Getenv("PANGEA_HISTORIES"), 10, 64)
	return cmp.Or(n, usual)
}

// memRegion is a region whose rows are in memory.
type memRegion struct {
	origin     crdt.Origin
	rows       memrows.Rows
	applied    crdt.Vector
	floor      crdt.Stamp
	deletes    format.Version
	open       map[state.LedgerKey]int64 // own events without a verdict
	skew       time.Duration
	syncTarget crdt.Vector // what an unsynced region has to apply
	claim      struct{ applied, heads crdt.Vector }
	backup     *memRegion
	format     format.Version // that it takes all regions to read
	stable     crdt.Vector
	conflicts  []state.Conflict
}

type lifecycleWorld struct {
	*rand.Rand
	t       *testing.T
	now     time.Time
	regions []*memRegion
	logs    map[crdt.Origin][]*region.Entry
	shown   map[string][]string // by vector
	class   region.Class
	story   []func() string  // formatted only for a failure
	applied func(*memRegion) // checks a region after each entry of a catch-up
	reclaim func(*memRegion, ...region.Write)
}

func newLifecycleWorld(t *testing.T, seed uint64) *lifecycleWorld {
	w := &lifecycleWorld{Rand: rand.New(rand.NewPCG(seed, 1)), t: t, now: time.Unix(1000, 0), logs: map[crdt.Origin][]*region.Entry{}, shown: map[string][]string{}}
	w.class = []region.Class{region.Profile, region.Prefs, region.Counter, region.Tags, region.Text}[seed%5]
	w.reclaim, w.applied = w.do, w.check
	w.logf("seed %d, %s", seed, w.class)
	for _, name := range []string{"ap", "eu", "us"} {
		w.regions = append(w.regions, &memRegion{
			origin: crdt.Origin{Region: name, Epoch: 1}, rows: memrows.Rows{}, applied: crdt.Vector{}, open: map[state.LedgerKey]int64{},
			format: format.Newest, skew: time.Duration(w.IntN(3)*w.IntN(3)) * time.Second,
		})
	}
	return w
}

func (w *lifecycleWorld) logf(format string, args ...any) {
	now := w.now
	for i, arg := range args {
		if v, ok := arg.(crdt.Vector); ok {
			args[i] = v.Clone()
		}
	}
	w.story = append(w.story, func() string { return now.UTC().Format("04:05.000 ") + fmt.Sprintf(format, args...) })
}

func (w *lifecycleWorld) fail(format string, args ...any) {
	var story strings.Builder
	for _, line := range w.story {
		story.WriteString(line() + "\n")
	}
	w.t.Fatalf("%s%s", &story, fmt.Sprintf(format, args...))
}

// newRows has so low a limit that records of three rows are hidden when they are deleted.
func (k *memRegion) newRows(now time.Time) *state.Rows {
	rows := state.NewRows()
	rows.Context = state.TxContext{Now: now, Applied: k.applied.Clone(), Stable: k.stable, Format: k.deletes, GenerationsEnabled: k.format >= format.Generation, MaxPurgedRowsPerTx: 2}
	return rows
}

func (k *memRegion) commit(rows *state.Rows, account *state.LedgerDelta) {
	for _, c := range memrows.Changes(rows) {
		k.rows.Apply(c)
	}
	k.deletes = max(k.deletes, rows.NewestAppliedFormat)
	k.conflicts = append(k.conflicts, account.Conflicts...)
	for key, t := range account.EventCounts {
		k.open[key] += t.Committed - t.Merged - t.Superseded - t.Concurrent - t.ClockSkew - t.Removed
	}
}

func (w *lifecycleWorld) draw(k *memRegion) region.Write {
	write := region.Write{Key: "k", Value: fmt.Sprint(len(w.story)), Member: fmt.Sprint(w.IntN(2)), Amount: int64(w.IntN(5) - 1), MustExist: w.IntN(8) == 0}
	write.Fields = []region.Field{{Name: write.Member, Value: write.Value}, {Name: "x", Null: w.IntN(2) == 0}}[:1+w.IntN(2)]
	write.Op = map[region.Class]region.Op{
		region.Profile: region.PutProfile, region.Prefs: region.PatchPrefs, region.Counter: region.IncrCounter,
		region.Tags: []region.Op{region.AddTag, region.AddTag, region.RemoveTag}[w.IntN(3)], region.Text: region.SpliceText,
	}[w.class]
	write.Amount, write.Text.RemoveCount = max(write.Amount, 1)*int64(1-2*w.IntN(2)), w.IntN(2)
	lifecycle := k.rows.Lifecycle(region.Ref{Class: w.class, Key: "k"})
	switch n := w.IntN(12); {
	case n < 3:
		write.Op, write.RecordClass = region.DeleteRecord, w.class
	case n < 5:
		write.Expires = region.ExpiryAt(w.now.Add(time.Duration(w.IntN(8)-1) * time.Second))
	case n == 5:
		write.Expires = region.NeverExpires
	case n == 6 && lifecycle.Expires().Passed(w.now) && k.syncTarget == nil:
		write = region.Write{Op: region.ExpireRecord, RecordClass: w.class, Key: "k", Value: lifecycle.Expiry.Value, BaseVersion: k.applied.Clone()}
	}
	return write
}

func (w *lifecycleWorld) write(k *memRegion) {
	if k.syncTarget != nil && k.applied.Covers(k.syncTarget) {
		k.syncTarget, k.origin.Epoch = nil, k.origin.Epoch+1
	}
	if k.syncTarget == nil || w.class != region.Text {
		w.do(k, []region.Write{w.draw(k), w.draw(k), w.draw(k)}[:1+w.IntN(2)*w.IntN(3)]...)
	}
}

// do commits a group as the writer does.
func (w *lifecycleWorld) do(k *memRegion, writes ...region.Write) { w.mergeAndDo(k, nil, writes...) }

// mergeAndDo applies entries and then writes in one transaction, which it commits if the writes have made events. The last
// write must return the ETag that a read finds.
func (w *lifecycleWorld) mergeAndDo(k *memRegion, entries []*region.Entry, writes ...region.Write) (results []region.Result, errs []error) {
	rows, deps := k.newRows(w.now), k.applied.Clone()
	for _, e := range entries {
		rows.AddEntryReads(e)
		deps[e.Origin] = e.Seq
	}
	for i := range writes {
		rows.AddWriteReads(&writes[i])
	}
	k.rows.LoadReadSet(rows)
	rows.AddLostRecordReads()
	for i := range writes {
		rows.AddExpiryReads(&writes[i])
	}
	k.rows.LoadReadSet(rows)
	log := w.logs[k.origin]
	entry := region.Entry{Origin: k.origin, Seq: uint64(len(log)) + 1, Deps: deps, FirstOrdinal: uint64(len(log))*100 + 1, CommittedAt: w.now.Add(k.skew)}
	p := state.NewPlan(state.NewTx(k.origin.Region, rows), entry, k.floor, state.HLC)
	p.ApplyEntries(entries...)
	for i := range writes {
		before := len(p.Entry.Events)
		result, err := p.PlanWrite(&writes[i])
		if results, errs = append(results, result), append(errs, err); err != nil && len(p.Entry.Events) > before {
			w.fail("%+v is refused with %v, and has made %+v", writes[i], err, p.Entry.Events[before:])
		}
	}
	if len(p.Entry.Events) == 0 {
		return results, errs
	}
	k.commit(rows, &p.Ledger)
	k.applied.Join(deps)
	p.Entry.Encode(nil, region.Checksum{})
	sent, err := region.Decode(p.Entry.Payload)
	if err != nil {
		w.fail("%v", err)
	}
	w.logs[k.origin], k.applied[k.origin] = append(log, sent), sent.Seq
	w.logf("%s writes %d at %s: %+v", k.origin, sent.Seq, deps, sent.Events)
	if last := len(writes) - 1; errs[last] == nil && slices.Contains([]region.Op{region.PutProfile, region.PatchPrefs, region.SetExpiry}, writes[last].Op) {
		item := k.rows.Read([]region.Ref{{Class: writes[last].Class(), Key: writes[last].Key}}, nil, 1<<20, nil).Items[0]
		if item.Expires.Passed(w.now) {
			item.ETag = 0
		}
		if results[last].ETag != item.ETag {
			w.fail("the write returns the ETag %s, and a read %s", results[last].ETag, item.ETag)
		}
	}
	return results, errs
}

func (w *lifecycleWorld) heads() crdt.Vector {
	v := crdt.Vector{}
	for log, entries := range w.logs {
		v[log] = uint64(len(entries))
	}
	return v
}

// receive applies one entry, if there is one whose dependencies are applied.
func (w *lifecycleWorld) receive(k *memRegion) {
	logs := w.heads().Origins()
	for _, i := range w.Perm(len(logs)) {
		if next := w.logs[logs[i]][k.applied[logs[i]]:]; len(next) > 0 && k.applied.Covers(next[0].Deps) {
			w.merge(k, next[0])
			return
		}
	}
}

// merge applies entries in one transaction.
func (w *lifecycleWorld) merge(k *memRegion, entries ...*region.Entry) {
	rows := k.newRows(w.now)
	for _, e := range entries {
		rows.AddEntryReads(e)
		k.applied[e.Origin] = e.Seq
		w.logf("%s applies %d of %s", k.origin, e.Seq, e.Origin)
	}
	if k.rows.LoadReadSet(rows); rows.AddLostRecordReads() {
		k.rows.LoadReadSet(rows)
	}
	c := state.NewTx(k.origin.Region, rows)
	c.ApplyEntries(entries...)
	k.commit(rows, &c.Ledger)
}

func (w *lifecycleWorld) catchUp(k *memRegion) {
	for !k.applied.Covers(w.heads()) {
		w.receive(k)
		w.applied(k)
	}
}

// collectStable collects what is stable, as package position finds that out: all had applied it, and what they had written by then is here.
func (w *lifecycleWorld) collectStable(k *memRegion) {
	if k.claim.applied == nil {
		k.claim.applied, k.claim.heads = w.heads(), w.heads()
		for _, other := range w.regions {
			for log, seq := range k.claim.applied {
				k.claim.applied[log] = min(seq, other.applied[log])
			}
		}
	}
	if k.syncTarget == nil && k.applied.Covers(k.claim.heads) {
		w.logf("%s collects %s", k.origin, k.claim.applied)
		k.stable = k.claim.applied
		if lifecycle := k.rows.Lifecycle(region.Ref{Class: w.class, Key: "k"}); lifecycle.EmptiedBy.Seq > 0 && k.stable[lifecycle.EmptiedBy.Origin] >= lifecycle.EmptiedBy.Seq {
			w.reclaim(k, region.Write{Op: region.RemoveOrphanedExpiry, RecordClass: w.class, Key: "k", BaseVersion: k.stable})
		}
		k.collectTombstones(region.Ref{Class: w.class, Key: "k"}, state.GCHorizon{Stable: k.claim.applied, MinClock: crdt.StampAt(w.now) - 1})
		k.claim.applied = nil
	}
}

func (k *memRegion) collectTombstones(ref region.Ref, h state.GCHorizon) {
	rows := state.NewRows()
	rows.AddTombstoneGCReads(ref)
	for id := range k.rows {
		if id.MemberName != "" {
			rows.AddMemberRead(id.Class, state.Member{Key: id.Key, Name: id.MemberName})
		} else if id.Class == region.Text && id.LifecyclePart == "" {
			rows.AddTextRead(id.Key)
		}
	}
	k.rows.LoadReadSet(rows)
	c := state.NewTx(k.origin.Region, rows)
	k.floor = max(k.floor, c.CollectTombstones(ref, h))
	x := state.Member{Key: ref.Key, Name: "x"}
	if cell := rows.Prefs[x]; cell != nil && len(rows.Prefs) > 1 && len(k.rows.Lifecycle(ref).SoftDeletedUpTo) == 0 && cell.New.Null && h.CanCollect(cell.New.Meta) && c.CollectFieldTombstone(x, cell.New.Meta) {
		k.floor = max(k.floor, cell.Old.Stamp)
	}
	for _, doc := range rows.Text {
		doc.Collect(h.Stable, 100)
	}
	k.commit(rows, &c.Ledger)
}

// sweep drops all hidden rows of the record.
func (w *lifecycleWorld) sweep(k *memRegion) {
	ref := region.Ref{Class: w.class, Key: "k"}
	if len(k.rows.Lifecycle(ref).SoftDeletedUpTo) == 0 {
		return
	}
	w.logf("%s drops hidden rows", k.origin)
	rows := state.NewRows()
	rows.AddSweepReads(ref.Class, []state.Member{{Key: ref.Key}, {Key: ref.Key, Name: "~"}})
	k.rows.LoadReadSet(rows)
	c := state.NewTx(k.origin.Region, rows)
	c.SweepSoftDeleted()
	c.FinishSweep(ref, k.applied)
	k.commit(rows, &c.Ledger)
}

func (k *memRegion) side() state.JoinInput {
	return state.JoinInput{Vector: k.applied.Clone(), Rows: sequence(k.rows.Sorted()), Format: k.deletes}
}

func (w *lifecycleWorld) join(k *memRegion) { w.joinFrom(k, w.regions[w.IntN(3)]) }

func (w *lifecycleWorld) joinFrom(k, donor *memRegion) {
	ours := k.side()
	ours.Now = w.now
	w.logf("%s at %s joins %s at %s", k.origin, k.applied, donor.origin, donor.applied)
	err := state.Join(k.origin.Region, ours, donor.side(), 1+w.IntN(3), func(rows *state.Rows, account *state.LedgerDelta) error {
		k.commit(rows, account)
		return nil
	})
	if err != nil {
		w.fail("%v", err)
	}
	k.applied.Join(donor.applied)
	k.floor, k.open = max(k.floor, donor.floor), k.rows.CountLiveEvents()
}

func (w *lifecycleWorld) backUp(k *memRegion) {
	if k.backup == nil {
		k.backup = &memRegion{rows: maps.Clone(k.rows), applied: k.applied.Clone(), floor: k.floor, deletes: k.deletes, open: maps.Clone(k.open)}
	}
}

// restore puts a backup in place, unless a region that was restored has not caught up. Others have what the backup lacks.
func (w *lifecycleWorld) restore(k *memRegion) {
	if k.backup == nil || slices.ContainsFunc(w.regions, func(k *memRegion) bool { return k.syncTarget != nil }) {
		return
	}
	b := k.backup
	b.format = k.format
	b.origin, b.skew = crdt.Origin{Region: k.origin.Region, Epoch: max(k.origin.Epoch+1, crdt.FirstUnsynced)}, k.skew
	b.syncTarget = w.regions[(slices.Index(w.regions, k)+1+w.IntN(2))%3].applied.Clone()
	*k = *b
	w.logf("%s is restored to %s", k.origin, k.applied)
}

func (w *lifecycleWorld) check(k *memRegion) {
	at, is := k.applied.Canonical(), k.rows.FormatForComparison()
	if was, known := w.shown[at]; known && !slices.Equal(was, is) {
		w.fail("at %s a region had\n%q, and %s has\n%q\n%+v", at, was, k.origin, is, k.rows.Sorted())
	}
	w.shown[at] = is
	live := k.rows.CountLiveEvents()
	for key, open := range k.open {
		if key.Origin.Region == k.origin.Region && open != live[key] {
			w.fail("%s has %d rows of %v, and %d events without a verdict", k.origin, live[key], key, open)
		}
	}
}

// deleteAll deletes the record when all is applied.
func (w *lifecycleWorld) deleteAll() {
	w.now = w.now.Add(time.Minute)
	for round := range 7 {
		for _, k := range w.regions {
			if w.catchUp(k); round > 1 {
				k.syncTarget = nil
				w.sweep(k)
				w.collectStable(k)
			}
		}
		if lifecycle := w.regions[0].rows.Lifecycle(region.Ref{Class: w.class, Key: "k"}); round == 1 && lifecycle.Expires() != "" {
			w.do(w.regions[0], region.Write{Op: region.ExpireRecord, RecordClass: w.class, Key: "k", Value: lifecycle.Expiry.Value, BaseVersion: w.heads()})
			w.now = w.now.Add(24 * time.Hour)
		}
		if round == 0 {
			w.do(w.regions[0], region.Write{Op: region.DeleteRecord, RecordClass: w.class, Key: "k"})
			w.now = w.now.Add(24 * time.Hour)
		}
	}
	for _, k := range w.regions {
		if len(k.rows) > 0 {
			w.fail("%s is left with %+v", k.origin, k.rows)
		}
	}
}
