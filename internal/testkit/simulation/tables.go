package simulation

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/testkit/memrows"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// tables are the content of a region's database after a commit. They are never changed: a commit makes new
// ones, so that a backup, a snapshot and a reader may keep them.
type tables struct {
	head        store.Head
	writer      uuid.UUID // who wrote last
	identity    int       // of the database that the log was begun in
	doubt       region.Doubt
	till        region.Till // zero until it is stored
	synced      bool
	stableUnmet crdt.Vector
	rolledBack  crdt.Vector // what the database had applied before restores that the region has not detected
	world       region.World
	pins        region.Pins
	knownPins   region.Pins
	answered    map[string]time.Time // when each idempotency key was stored
	positions   map[crdt.Origin]region.Progress
	entries     map[crdt.Origin][]*region.Entry
	room        map[crdt.Origin]uint64 // the last entry of a log for which there is a partition
	rows        memrows.Rows
	edited      map[string]crdt.Vector // what had been applied with the last change of a text
	once        map[string]state.Answer
	ledger      map[state.Book]state.Tally
	conflicts   []state.Conflict
	peers       map[string]store.Peer
	vote        region.Vote
	votes       int64 // its cycle
}

// created is a new database of a region, as its first session leaves it.
func created(name string, by uuid.UUID, identity int) *tables {
	t := (&tables{writer: by, identity: identity, doubt: region.Empty, world: region.World{Digest: "none"}}).clone()
	t.head.Origin = crdt.Origin{Region: name, Epoch: 1}
	return t
}

func (t *tables) clone() *tables {
	c := *t
	c.positions, c.entries, c.rows = copied(t.positions), copied(t.entries), copied(t.rows)
	c.once, c.ledger, c.peers = copied(t.once), copied(t.ledger), copied(t.peers)
	c.edited, c.room, c.answered = copied(t.edited), copied(t.room), copied(t.answered)
	return &c
}

func copied[K comparable, V any](m map[K]V) map[K]V {
	if m == nil {
		return map[K]V{}
	}
	return maps.Clone(m)
}

// extend makes the partitions that entries need.
func (t *tables) extend(entries []*region.Entry) {
	for _, e := range entries {
		t.room[e.Origin] = max(t.room[e.Origin], e.Seq)
	}
}

// append adds entries to their logs.
func (t *tables) append(entries ...*region.Entry) {
	t.extend(entries)
	for _, e := range entries {
		t.entries[e.Origin] = append(slices.Clip(t.entries[e.Origin]), e)
	}
}

// after are the entries of a log from one on.
func (t *tables) after(log crdt.Origin, from uint64) []*region.Entry {
	kept := t.entries[log]
	i, _ := slices.BinarySearchFunc(kept, from, func(e *region.Entry, seq uint64) int { return int(e.Seq) - int(seq) })
	return kept[i:]
}

// applied is the region's version vector.
func (t *tables) applied() crdt.Vector {
	v := crdt.Vector{t.head.Origin: t.head.Seq}
	for log, p := range t.positions {
		v[log] = p.Applied
	}
	return v
}

// stored is what the region has of each log, applied or not; nothing in a new database.
func (t *tables) stored() crdt.Vector {
	if t == nil {
		return crdt.Vector{}
	}
	v := crdt.Vector{t.head.Origin: t.head.Seq}
	for log, p := range t.positions {
		v[log] = p.Stored
	}
	return v
}

// fill sets the rows that a cycle wants.
func (t *tables) fill(rows *state.Rows) {
	t.rows.Fill(rows)
	for key, cell := range rows.Once {
		cell.Was, cell.Now = t.once[key], t.once[key]
	}
}

// changes are those of a commit that has set the positions, taken when they are sent: the writer goes on to use its rows while
// the disk is slow.
func changes(rows *state.Rows, account *state.Account) func(*tables) {
	sent, version := memrows.Changes(rows), rows.Format
	once := map[string]state.Answer{}
	for key, cell := range rows.Once {
		if cell.Now.Used() {
			once[key] = cell.Now
		}
	}
	tallies := map[state.Book]state.Tally{}
	for book, tally := range account.Tallies {
		tallies[book] = *tally
	}
	conflicts, drop := slices.Clone(account.Conflicts), account.DropConflicts
	return func(t *tables) {
		if t.conflicts = slices.Concat(t.conflicts, conflicts); drop {
			t.conflicts = nil
		}
		for _, c := range sent {
			if t.rows.Apply(c); c.Class == region.Text {
				t.edited[c.Key] = t.applied()
			}
		}
		t.head.Format = max(t.head.Format, version)
		for key, answer := range once {
			t.once[key], t.answered[key] = answer, cmp.Or(t.answered[key], time.Now())
		}
		for book, tally := range tallies {
			t.book(book, tally)
		}
	}
}

func (t *tables) book(book state.Book, tally state.Tally) {
	sum := t.ledger[book]
	sum.Committed, sum.Merged = sum.Committed+tally.Committed, sum.Merged+tally.Merged
	for _, v := range crdt.Verdicts() {
		sum.End(v, tally.Ended(v))
	}
	t.ledger[book] = sum
}

// balance makes the books of a region's logs agree with the rows after a join, as store.Join does.
func (t *tables) balance(name string) {
	live := t.rows.Live()
	for book := range t.ledger {
		live[book] += 0
	}
	for book, n := range live {
		if book.Origin.Region != name {
			continue
		}
		sum := t.ledger[book]
		gone := sum.Committed - sum.Merged - sum.Superseded - sum.Concurrent - sum.ClockSkew - sum.Removed - n
		sum.Committed, sum.Superseded = sum.Committed+max(-gone, 0), sum.Superseded+max(gone, 0)
		t.ledger[book] = sum
	}
}

var digests = maphash.MakeSeed()

// common shows what regions with the same vector must share. From the format of erasures on, each region collects released handles
// in its own time.
func (t *tables) common() []string {
	rows := t.shared()
	if t.head.Format >= format.Erasure {
		rows = maps.Clone(rows)
		maps.DeleteFunc(rows, func(_ memrows.ID, row state.Row) bool { return memrows.IsRelease(row) })
	}
	return rows.Common()
}

// digest sums up all that regions with the same vector must share (I7).
func (t *tables) digest() (sum uint64) {
	for _, row := range t.common() {
		sum += maphash.String(digests, row)
	}
	return sum
}
