package simulation

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// tables are the content of a region's database after a commit. They are never changed: a commit makes new
// ones, so that a backup, a snapshot and a reader may keep them.
type tables struct {
	head      store.Head
	writer    uuid.UUID // who wrote last
	identity  int       // of the database that the log was begun in
	doubt     region.Doubt
	world     region.World
	positions map[crdt.Origin]region.Progress
	entries   map[crdt.Origin][]*region.Entry
	room      map[crdt.Origin]uint64 // the last entry of a log for which there is a partition
	rows      map[rowKey]state.Row
	edited    map[string]crdt.Vector // what had been applied with the last change of a text
	once      map[string]state.Answer
	ledger    map[state.Book]state.Tally
	peers     map[string]store.Peer
	vote      region.Vote
	votes     int64 // its cycle
}

// rowKey is that of state.Row.
type rowKey struct {
	class     region.Class
	key, name string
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
	c.edited, c.room = copied(t.edited), copied(t.room)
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
	fillRegisters(t, region.Profile, rows.Profile, func(key string) (string, string) { return key, "" })
	fillRegisters(t, region.Handle, rows.Handle, func(key string) (string, string) { return key, "" })
	fillRegisters(t, region.Prefs, rows.Prefs, func(m state.Member) (string, string) { return m.Key, m.Name })
	for key, cell := range rows.Counter {
		kept := t.rows[rowKey{region.Counter, key, ""}].Counter
		cell.Was, cell.Now = kept, maps.Clone(kept)
	}
	for m, cell := range rows.Tags {
		kept := t.rows[rowKey{region.Tags, m.Key, m.Name}].Dots
		cell.Was, cell.Now = kept, slices.Clone(kept)
	}
	for key := range rows.Text {
		rows.Text[key] = text.New(t.rows[rowKey{region.Text, key, ""}].Runs)
	}
	for key, cell := range rows.Once {
		cell.Was, cell.Now = t.once[key], t.once[key]
	}
}

func fillRegisters[K comparable](t *tables, class region.Class, cells map[K]*state.Cell[crdt.Register], of func(K) (key, name string)) {
	for k, cell := range cells {
		key, name := of(k)
		kept := t.rows[rowKey{class, key, name}].Register
		cell.Was, cell.Now = kept, kept
	}
}

// change is what a commit does to a row.
type change struct {
	row  rowKey
	make func(*state.Row)
}

// changes are those of a commit that has set the positions, taken when they are sent: the writer goes on to use its rows while
// the disk is slow. As in Postgres a commit writes the difference to what the writer had read.
func changes(rows *state.Rows, account *state.Account) func(*tables) {
	var sent []change
	register := func(class region.Class, key, name string, cell *state.Cell[crdt.Register]) {
		if now := cell.Now; now.Meta != cell.Was.Meta {
			sent = append(sent, change{rowKey{class, key, name}, func(r *state.Row) { r.Register = now }})
		}
	}
	for key, cell := range rows.Profile {
		register(region.Profile, key, "", cell)
	}
	for key, cell := range rows.Handle {
		register(region.Handle, key, "", cell)
	}
	for m, cell := range rows.Prefs {
		register(region.Prefs, m.Key, m.Name, cell)
	}
	for key, cell := range rows.Counter {
		sent = append(sent, change{rowKey{region.Counter, key, ""}, count(cell)})
	}
	for m, cell := range rows.Tags {
		sent = append(sent, change{rowKey{region.Tags, m.Key, m.Name}, tag(cell)})
	}
	for key, doc := range rows.Text {
		if gone, now := doc.Changes(); len(gone)+len(now) > 0 {
			sent = append(sent, change{rowKey{region.Text, key, ""}, edit(gone, now)})
		}
	}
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
	return func(t *tables) {
		for _, c := range sent {
			t.change(c)
		}
		maps.Copy(t.once, once)
		for book, tally := range tallies {
			t.book(book, tally)
		}
	}
}

func count(cell *state.Cell[crdt.Counter]) func(*state.Row) {
	now := maps.Clone(cell.Now)
	maps.DeleteFunc(now, func(log crdt.Origin, pn crdt.PN) bool { return pn == cell.Was[log] })
	return func(r *state.Row) {
		r.Counter = copied(r.Counter)
		maps.Copy(r.Counter, now)
	}
}

func tag(cell *state.Cell[crdt.Dots]) func(*state.Row) {
	was, now := slices.Clone(cell.Was), slices.Clone(cell.Now)
	return func(r *state.Row) {
		r.Dots = slices.DeleteFunc(slices.Clone(r.Dots), func(d crdt.Dot) bool {
			named := func(o crdt.Dot) bool { return o.Origin == d.Origin }
			return slices.ContainsFunc(was, named) || slices.ContainsFunc(now, named)
		})
		r.Dots = append(r.Dots, now...)
		slices.SortFunc(r.Dots, func(a, b crdt.Dot) int { return a.Origin.Compare(b.Origin) })
	}
}

func edit(gone []text.ID, now []text.Run) func(*state.Row) {
	return func(r *state.Row) {
		r.Runs = slices.DeleteFunc(slices.Clone(r.Runs), func(old text.Run) bool {
			return slices.Contains(gone, old.ID) || slices.ContainsFunc(now, func(n text.Run) bool { return n.ID == old.ID })
		})
		r.Runs = append(r.Runs, now...)
		slices.SortFunc(r.Runs, func(a, b text.Run) int { return cmp.Compare(a.Place, b.Place) })
	}
}

func (t *tables) change(c change) {
	row, known := t.rows[c.row]
	if !known {
		row = state.Row{Class: c.row.class, Key: c.row.key, Name: c.row.name}
	}
	c.make(&row)
	if delete(t.rows, c.row); !row.Register.Empty() || len(row.Counter) > 0 || len(row.Dots) > 0 || len(row.Runs) > 0 {
		t.rows[c.row] = row
	}
	if c.row.class == region.Text {
		t.edited[c.row.key] = t.applied()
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

// sorted are the rows in the order of a snapshot.
func (t *tables) sorted() []state.Row {
	return slices.SortedFunc(maps.Values(t.rows), func(a, b state.Row) int { return a.Compare(&b) })
}

// live counts the rows by the log and class of the events that they are.
func (t *tables) live() map[state.Book]int64 {
	n := map[state.Book]int64{}
	for _, row := range t.rows {
		switch row.Class {
		case region.Tags:
			for _, dot := range row.Dots {
				n[state.Book{Origin: dot.Origin, Class: region.Tags}]++
			}
		case region.Profile, region.Prefs, region.Handle:
			n[state.Book{Origin: row.Register.Origin, Class: row.Class}]++
		}
	}
	return n
}

// balance makes the books of a region's logs agree with the rows after a join, as store.Join does.
func (t *tables) balance(name string) {
	live := t.live()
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

// digest sums up all that regions with the same vector must share (I7). Of removed fields that is only their object.
func (t *tables) digest() (sum uint64) {
	objects := map[string]bool{}
	for _, row := range t.rows {
		if row.Class == region.Prefs && !objects[row.Key] {
			objects[row.Key] = true
			sum += maphash.String(digests, row.Key)
		}
		if row.Class == region.Prefs && row.Register.Null {
			continue
		}
		sum += maphash.String(digests, show(row))
	}
	return sum
}

// show is a row for comparison and for people.
func show(row state.Row) string {
	switch row.Class {
	case region.Counter:
		return fmt.Sprint(&row, row.Counter)
	case region.Tags:
		return fmt.Sprint(&row, row.Dots)
	case region.Text:
		return fmt.Sprint(&row, letters(row.Runs))
	}
	return fmt.Sprint(&row, row.Register)
}

// letters are those of a text, each with its name. Places and the borders of runs differ by region.
func letters(runs []text.Run) (named []string) {
	for r := range text.New(runs).Runs() {
		for i, letter := range []rune(r.Text) {
			if len(r.Removed) == 0 {
				named = append(named, fmt.Sprintf("%c of %v %d", letter, r.Origin, int(r.N)+i))
			}
		}
	}
	return named
}
