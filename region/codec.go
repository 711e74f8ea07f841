package region

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/wire"
	"github.com/pangea-db/pangea/internal/format"
)

// Payload layout, all numbers varints, all strings length-prefixed:
//
//	version · origins (count, then region and epoch of each; the first is the
//	log's own) · seq · deps, one per origin · first ordinal · committed_at in µs ·
//	events (count, then each) · checksum
//
// A dot refers to its origin by an index into the list of origins. The list contains every such origin, because a
// region only replaces adds that it has applied. An event with the same key as the previous event is encoded with an
// empty key, which keeps a patch of many fields small.

// Encode sets e.Format, e.Payload and e.Checksum. prev is the checksum of the preceding entry in the log. Encode reuses
// the capacity of buf.
func (e *Entry) Encode(buf []byte, prev Checksum) {
	e.Format = e.requiredFormat()
	originTable := append(make([]crdt.Origin, 0, len(e.Deps)+1), e.Origin)
	for _, o := range e.Deps.Origins() {
		if o != e.Origin {
			originTable = append(originTable, o)
		}
	}
	b := append(buf[:0], byte(e.Format))
	b = binary.AppendUvarint(b, uint64(len(originTable)))
	for _, o := range originTable {
		b = wire.AppendOrigin(b, o)
	}
	b = binary.AppendUvarint(b, e.Seq)
	for _, o := range originTable {
		b = binary.AppendUvarint(b, e.Deps[o])
	}
	b = binary.AppendUvarint(b, e.FirstOrdinal)
	b = binary.AppendVarint(b, e.CommittedAt.UnixMicro())
	b = binary.AppendUvarint(b, uint64(len(e.Events)))
	last := ""
	for i := range e.Events {
		b = e.Events[i].appendEncoded(b, originTable, last)
		last = e.Events[i].Key
	}
	e.Checksum = prev.Next(b)
	e.Payload = append(b, e.Checksum[:]...)
}

// requiredFormat returns the oldest format that can represent all events of e.
func (e *Entry) requiredFormat() format.Version {
	oldest := format.Initial
	for i := range e.Events {
		oldest = max(oldest, e.Events[i].MinFormat())
	}
	return oldest
}

func appendDots(b []byte, dots []crdt.Dot, originTable []crdt.Origin) []byte {
	b = binary.AppendUvarint(b, uint64(len(dots)))
	for _, d := range dots {
		b = appendOriginIndex(b, d.Origin, originTable)
		b = binary.AppendUvarint(b, d.Ordinal)
		b = binary.AppendUvarint(b, d.Seq)
	}
	return b
}

func appendOriginIndex(b []byte, o crdt.Origin, originTable []crdt.Origin) []byte {
	at := slices.Index(originTable, o)
	if at < 0 {
		panic(fmt.Sprintf("%v was never applied: %v", o, originTable))
	}
	return binary.AppendUvarint(b, uint64(at))
}

// Decode parses an encoded entry. The entry's strings share one copy of payload, and its Payload is payload itself.
// Decode does not verify the checksum; use Entry.ExtendsChecksumChain for that.
func Decode(payload []byte) (*Entry, error) {
	if len(payload) == 0 {
		return nil, fmt.Errorf("%w: empty", ErrCorrupt)
	}
	if format.Version(payload[0]) > format.Newest {
		return nil, fmt.Errorf("%w: version %d, this build reads %d", ErrNewerFormat, payload[0], format.Newest)
	}
	e := &Entry{Format: format.Version(payload[0]), Payload: payload}
	body := len(payload) - len(e.Checksum)
	if body < 1 || e.Format == 0 {
		return nil, fmt.Errorf("%w: no header", ErrCorrupt)
	}
	e.Checksum = Checksum(payload[body:])
	r := wire.NewReader(string(payload[1:body]))
	e.decode(&r)
	if !r.Done() {
		return nil, fmt.Errorf("%w: truncated or invalid content", ErrCorrupt)
	}
	return e, nil
}

func (e *Entry) decode(r *wire.Reader) {
	originTable := make([]crdt.Origin, r.Count(3))
	for i := range originTable {
		originTable[i] = r.Origin()
	}
	if len(originTable) == 0 {
		r.Expect(false)
		return
	}
	e.Origin, e.Seq = originTable[0], r.Uint()
	e.Deps = make(crdt.Vector, len(originTable))
	for _, o := range originTable {
		e.Deps[o] = r.Uint()
	}
	e.FirstOrdinal = r.Uint()
	e.CommittedAt = time.UnixMicro(r.Int())
	r.Expect(len(e.Deps) == len(originTable) && e.Seq > 0 && e.FirstOrdinal > 0)
	e.Events = make([]Event, r.Count(4)) // an event takes at least 4 bytes, which bounds the allocation for a corrupt count
	previousKey := ""
	for i := range e.Events {
		e.Events[i].decode(r, originTable, previousKey)
		previousKey = e.Events[i].Key
	}
	r.Expect(e.Format >= e.requiredFormat())
}

// MinFormat returns the oldest format that can represent the event.
func (ev *Event) MinFormat() format.Version {
	switch ev.Kind {
	case PinnedPlaceholder:
		return max(format.Text, ev.RecordClass.MinFormat())
	case RecordDelete, ExpirySet:
		if ev.UsesGenerationFormat {
			return format.Generation
		}
		return max(format.Deletion, ev.RecordClass.MinFormat())
	case HandleReserve:
		return format.Atomic
	}
	return ev.Class().MinFormat()
}

func (ev *Event) appendEncoded(b []byte, originTable []crdt.Origin, previousKey string) []byte {
	b = append(b, byte(ev.Kind))
	if ev.UsesGenerationFormat {
		b[len(b)-1] += generationFormatKindOffset
	}
	if ev.Kind == PinnedPlaceholder {
		return append(b, byte(ev.RecordClass), 0, 0) // padded to the minimum event size that Entry.decode assumes
	}
	if ev.Key == previousKey {
		b = append(b, 0)
	} else {
		b = wire.AppendString(b, ev.Key)
	}
	return ev.appendFields(b, originTable)
}

func (ev *Event) appendNullable(b []byte) []byte {
	b = binary.AppendVarint(b, int64(ev.Stamp))
	if ev.Null {
		return append(b, 1)
	}
	return wire.AppendString(append(b, 0), ev.Value)
}

func (ev *Event) decode(r *wire.Reader, originTable []crdt.Origin, previousKey string) {
	if ev.Kind = Kind(r.Byte()); ev.Kind == PinnedPlaceholder {
		ev.RecordClass = Class(r.Byte())
		r.Expect(slices.Contains(Classes(), ev.RecordClass) && r.Byte() == 0 && r.Byte() == 0)
		return
	}
	if kind := ev.Kind - generationFormatKindOffset; kind == RecordDelete || kind == ExpirySet {
		ev.Kind, ev.UsesGenerationFormat = kind, true
	}
	ev.Key = r.Text()
	if ev.Key == "" {
		ev.Key = previousKey
	}
	r.Expect(ev.Key != "")
	ev.decodeFields(r, originTable)
}

func (ev *Event) decodeNullable(r *wire.Reader) {
	ev.Stamp = r.Stamp()
	if ev.Null = r.Bool(); !ev.Null {
		ev.Value = r.Text()
	}
}
