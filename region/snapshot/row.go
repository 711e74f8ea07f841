package snapshot

import (
	"encoding/binary"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/wire"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// encoder appends rows to the body of a frame. A row is encoded as
//
//	class · key, empty if it equals the key of the previous row in the frame ·
//	profile, handle   register
//	counter           number of shares, then origin, P and N of each
//	tags              tag · number of dots, then origin, ordinal and seq of each
//	prefs             field · register
//	text              number of runs, then character ID, place, text, seq, removed, after and seen of each
//	stock             its totals as text, from version 6 on
//	erasure           its state as JSON, from version 5 on
//
// From version 3 on, a share also has its deleted P and N, its first entry, and the vector of the entries that deleted
// it. A part of a state.Lifecycle is encoded as
//
//	class + 128 · key · its name · register
//
// A register is stamp · origin · seq · ordinal · 1 if null, or 0 and the value. A text may span several rows, and
// requires version 2. A character ID is a number followed by an origin, which is omitted if the number is 0. A vector
// is 0 if nil, or 1 · number of logs · origin and seq of each.
type encoder struct {
	index   map[crdt.Origin]uint64 // each origin's index in the sorted list of logs in the snapshot header
	body    []byte
	lastKey string // the key of the previous row in body
	err     error
	format  format.Version
}

// lifecycleRowFlag is added to the class byte of a row that holds a record's deletion or expiry metadata rather than
// its data.
const lifecycleFlag = 128

func newEncoder(table []crdt.Origin, version format.Version) *encoder {
	e := &encoder{index: make(map[crdt.Origin]uint64, len(table)), format: version}
	for i, o := range table {
		e.index[o] = uint64(i)
	}
	return e
}

// appendRow encodes a row into the current frame. It fails only for an invalid row, which no region should have stored
// (I7).
func (e *encoder) add(row *state.Row) error {
	if e.body = append(e.body, byte(row.Class)); row.LifecycleRowName != "" {
		e.body[len(e.body)-1] += lifecycleFlag
	}
	switch row.Key {
	case "":
		e.err = fmt.Errorf("no key")
	case e.lastKey:
		e.body = append(e.body, 0)
	default:
		e.string(row.Key)
	}
	e.lastKey = row.Key
	if e.value(row); e.err != nil {
		return fmt.Errorf("row %q of %s: %w", row.Key, row.Class, e.err)
	}
	return nil
}

func (e *encoder) value(row *state.Row) {
	if row.LifecycleRowName != "" {
		e.string(row.LifecycleRowName)
		e.register(&row.Register)
		return
	}
	switch row.Class {
	case region.Profile, region.Handle:
		e.register(&row.Register)
	case region.Counter:
		e.counter(row.Counter)
	case region.Tags:
		e.string(row.MemberName)
		e.dots(row.Dots)
	case region.Prefs:
		e.string(row.MemberName)
		e.register(&row.Register)
	case region.Text:
		e.runs(row.Runs)
	case region.Stock:
		e.string(row.Stock.String())
	case region.Erasures:
		e.string(row.Erasure.String())
	default:
		e.err = fmt.Errorf("no class")
	}
}

func (e *encoder) register(r *crdt.Register) {
	e.body = binary.AppendVarint(e.body, int64(r.Stamp))
	e.origin(r.Origin)
	e.uint(r.Seq)
	e.uint(r.Ordinal)
	if r.Null {
		e.body = append(e.body, 1)
		return
	}
	e.body = append(e.body, 0)
	e.string(r.Value)
}

func (e *encoder) counter(c crdt.Shares) {
	e.uint(uint64(len(c)))
	for o, s := range c {
		e.origin(o)
		e.uint(uint64(s.P))
		e.uint(uint64(s.N))
		if e.format >= format.Deletion {
			e.uint(uint64(s.Taken.P))
			e.uint(uint64(s.Taken.N))
			e.uint(s.Born)
			e.vector(s.Ended)
		}
	}
}

func (e *encoder) dots(dots crdt.Dots) {
	e.uint(uint64(len(dots)))
	for _, d := range dots {
		e.origin(d.Origin)
		e.uint(d.Ordinal)
		e.uint(d.Seq)
	}
}

func (e *encoder) origin(o crdt.Origin) {
	at, ok := e.index[o]
	if !ok {
		e.err = fmt.Errorf("written by %q, whose log the header lacks", o)
	}
	e.uint(at)
}

func (e *encoder) uint(n uint64)   { e.body = binary.AppendUvarint(e.body, n) }
func (e *encoder) string(s string) { e.body = wire.AppendString(e.body, s) }

// decoder reads rows from the body of a frame.
type decoder struct {
	wire.Reader
	origins []crdt.Origin
	lastKey string // the key of the previous row in the frame
	format  format.Version
}

func (d *decoder) row() (row state.Row) {
	row.Class, row.Key = region.Class(d.Byte()), d.Text()
	if row.Key == "" {
		row.Key = d.lastKey
	}
	d.Expect(row.Key != "")
	d.lastKey = row.Key
	if row.Class > lifecycleFlag {
		row.Class, row.LifecycleRowName, row.Register = row.Class-lifecycleFlag, d.Text(), d.register()
		d.Expect(row.Class.Deletable() && row.LifecycleRowName != "" && d.format >= format.Deletion)
		return row
	}
	switch row.Class {
	case region.Profile, region.Handle:
		row.Register = d.register()
	case region.Counter:
		row.Counter = d.counter()
	case region.Tags:
		row.MemberName = d.Text()
		row.Dots = d.Dots(d.origins)
	case region.Prefs:
		row.MemberName = d.Text()
		row.Register = d.register()
	case region.Text:
		row.Runs = d.runs()
	case region.Stock:
		row.Stock, _ = crdt.ParseStock(d.Text())
		d.Expect(row.Stock != nil && d.format >= format.Stock)
	case region.Erasures:
		row.Erasure, _ = region.ParseErasure(d.Text())
		d.Expect(row.Erasure != nil && d.format >= format.Erasure)
	default:
		d.Expect(false)
	}
	return row
}

func (d *decoder) register() (r crdt.Register) {
	r.Meta = crdt.Meta{Stamp: d.Stamp(), Origin: d.OriginIn(d.origins), Seq: d.Uint(), Ordinal: d.Uint()}
	if r.Null = d.Bool(); !r.Null {
		r.Value = d.Text()
	}
	return r
}

func (d *decoder) counter() crdt.Shares {
	n := d.Count(3)
	c := make(crdt.Shares, n)
	for range n {
		o := d.OriginIn(d.origins)
		s := crdt.Share{PN: crdt.PN{P: d.Part(), N: d.Part()}}
		if d.format >= format.Deletion {
			s.Taken, s.Born, s.Ended = crdt.PN{P: d.Part(), N: d.Part()}, d.Uint(), d.vector()
		}
		d.Expect(s.Left().P >= 0 && s.Left().N >= 0)
		c[o] = s
	}
	d.Expect(len(c) == n)
	return c
}
