package region

import (
	"encoding/binary"
	"math"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/crdt/wire"
)

// MaxTextEditBytes is the maximum size of the request body of a text edit. It is half of a log entry, because the entry
// must also list the character ranges that the edit removes.
const MaxTextEditBytes = MaxEntryBytes / 2

// A text edit is encoded as its removed ranges, followed by the inserted text. Each range has an origin, a first
// character number and a length. A non-empty insertion is followed by its first character number and, optionally, the
// ID of the preceding character.

func appendSplice(b []byte, op *text.Op, originTable []crdt.Origin) []byte {
	b = binary.AppendUvarint(b, uint64(len(op.Remove)))
	for _, l := range op.Remove {
		b = binary.AppendUvarint(appendOriginIndex(b, l.Origin, originTable), l.N)
		b = binary.AppendUvarint(b, uint64(l.Count))
	}
	b = wire.AppendString(b, op.Insert)
	if op.Insert == "" {
		return b
	}
	b = binary.AppendUvarint(b, op.N)
	if op.After == (text.ID{}) {
		return append(b, 0)
	}
	return binary.AppendUvarint(appendOriginIndex(append(b, 1), op.After.Origin, originTable), op.After.N)
}

func decodeSplice(r *wire.Reader, originTable []crdt.Origin) *text.Op {
	op := &text.Op{}
	if n := r.Count(3); n > 0 {
		op.Remove = make([]text.CharRange, n)
	}
	for i := range op.Remove {
		id, count := decodeCharID(r, originTable), r.Uint()
		r.Expect(count > 0 && count <= math.MaxInt32)
		op.Remove[i] = text.CharRange{ID: id, Count: int(count)}
	}
	if op.Insert = r.Text(); op.Insert == "" {
		return op
	}
	op.N = decodeCharNumber(r)
	if r.Bool() {
		op.After = decodeCharID(r, originTable)
	}
	return op
}

func decodeCharID(r *wire.Reader, originTable []crdt.Origin) text.ID {
	return text.ID{Origin: r.OriginIn(originTable), N: decodeCharNumber(r)}
}

// decodeCharNumber reads a character's number. It is bounded so that adding another number or a count cannot overflow.
func decodeCharNumber(r *wire.Reader) uint64 {
	n := r.Uint()
	r.Expect(n > 0 && n <= math.MaxInt64)
	return n
}
