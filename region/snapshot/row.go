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

// rowEncoder appends rows to the body of a frame. A row is encoded as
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
type rowEncoder struct {
	originIndex map[crdt.Origin]uint64 // each origin's index in the sorted list of logs in the snapshot header
	body        []byte
	lastKey     string // the key of the previous row in body
	err         error
	format      format.Version
}

// lifecycleRowFlag is added to the class byte of a row that holds a record's deletion or expiry metadata rather than
// its data.
const lifecycleRowFlag = 128

func newRowEncoder(table []crdt.Origin, version format.Version) *rowEncoder {
	e := &rowEncoder{originIndex: make(map[crdt.Origin]uint64, len(table)), format: version}
	for i, o := range table {
		e.originIndex[o] = uint64(i)
	}
	return e
}

// appendRow encodes a row into the current frame. It fails only if the row is invalid.
func (e *rowEncoder) appendRow(row *state.Row) error {
	if e.body = append(e.body, byte(row.Class)); row.LifecycleRowName != "" {
		e.body[len(e.body)-1] += lifecycleRowFlag
	}
	switch row.Key {
	case "":
		e.err = fmt.Errorf("no key")
	case e.lastKey:
		e.body = append(e.body, 0)
	default:
		e.appendString(row.Key)
	}
	e.lastKey = row.Key
	if e.appendValue(row); e.err != nil {
		return fmt.Errorf("row %q of %s: %w", row.Key, row.Class, e.err)
	}
	return nil
}

func (e *rowEncoder) appendValue(row *state.Row) {
	if row.LifecycleRowName != "" {
		e.appendString(row.LifecycleRowName)
		e.appendRegister(&row.Register)
		return
	}
	switch row.Class {
	case region.Profile, region.Handle:
		e.appendRegister(&row.Register)
	case region.Counter:
		e.appendCounter(row.Counter)
	case region.Tags:
		e.appendString(row.MemberName)
		e.appendDots(row.Dots)
	case region.Prefs:
		e.appendString(row.MemberName)
		e.appendRegister(&row.Register)
	case region.Text:
		e.appendTextRuns(row.Runs)
	case region.Stock:
		e.appendString(row.Stock.String())
	case region.Erasures:
		e.appendString(row.Erasure.String())
	default:
		e.err = fmt.Errorf("no class")
	}
}

func (e *rowEncoder) appendRegister(r *crdt.Register) {
	e.body = binary.AppendVarint(e.body, int64(r.Stamp))
	e.appendOrigin(r.Origin)
	e.appendUint(r.Seq)
	e.appendUint(r.Ordinal)
	if r.Null {
		e.body = append(e.body, 1)
		return
	}
	e.body = append(e.body, 0)
	e.appendString(r.Value)
}

func (e *rowEncoder) appendCounter(c crdt.Shares) {
	e.appendUint(uint64(len(c)))
	for o, s := range c {
		e.appendOrigin(o)
		e.appendUint(uint64(s.P))
		e.appendUint(uint64(s.N))
		if e.format >= format.Deletion {
			e.appendUint(uint64(s.Taken.P))
			e.appendUint(uint64(s.Taken.N))
			e.appendUint(s.Born)
			e.appendVector(s.Ended)
		}
	}
}

func (e *rowEncoder) appendDots(dots crdt.Dots) {
	e.appendUint(uint64(len(dots)))
	for _, d := range dots {
		e.appendOrigin(d.Origin)
		e.appendUint(d.Ordinal)
		e.appendUint(d.Seq)
	}
}

func (e *rowEncoder) appendOrigin(o crdt.Origin) {
	at, ok := e.originIndex[o]
	if !ok {
		e.err = fmt.Errorf("written by %q, whose log the header lacks", o)
	}
	e.appendUint(at)
}

func (e *rowEncoder) appendUint(n uint64)   { e.body = binary.AppendUvarint(e.body, n) }
func (e *rowEncoder) appendString(s string) { e.body = wire.AppendString(e.body, s) }

// rowDecoder reads rows from the body of a frame.
type rowDecoder struct {
	wire.Reader
	originTable []crdt.Origin
	lastKey     string // the key of the previous row in the frame
	format      format.Version
}

func (d *rowDecoder) readRow() (row state.Row) {
	row.Class, row.Key = region.Class(d.Byte()), d.Text()
	if row.Key == "" {
		row.Key = d.lastKey
	}
	d.Expect(row.Key != "")
	d.lastKey = row.Key
	if row.Class > lifecycleRowFlag {
		row.Class, row.LifecycleRowName, row.Register = row.Class-lifecycleRowFlag, d.Text(), d.readRegister()
		d.Expect(row.Class.Deletable() && row.LifecycleRowName != "" && d.format >= format.Deletion)
		return row
	}
	switch row.Class {
	case region.Profile, region.Handle:
		row.Register = d.readRegister()
	case region.Counter:
		row.Counter = d.readCounter()
	case region.Tags:
		row.MemberName = d.Text()
		row.Dots = d.Dots(d.originTable)
	case region.Prefs:
		row.MemberName = d.Text()
		row.Register = d.readRegister()
	case region.Text:
		row.Runs = d.readTextRuns()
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

func (d *rowDecoder) readRegister() (r crdt.Register) {
	r.Meta = crdt.Meta{Stamp: d.Stamp(), Origin: d.OriginIn(d.originTable), Seq: d.Uint(), Ordinal: d.Uint()}
	if r.Null = d.Bool(); !r.Null {
		r.Value = d.Text()
	}
	return r
}

func (d *rowDecoder) readCounter() crdt.Shares {
	n := d.Count(3)
	c := make(crdt.Shares, n)
	for range n {
		o := d.OriginIn(d.originTable)
		s := crdt.Share{PN: crdt.PN{P: d.Part(), N: d.Part()}}
		if d.format >= format.Deletion {
			s.Taken, s.Born, s.Ended = crdt.PN{P: d.Part(), N: d.Part()}, d.Uint(), d.readVector()
		}
		d.Expect(s.Left().P >= 0 && s.Left().N >= 0)
		c[o] = s
	}
	d.Expect(len(c) == n)
	return c
}
