package wire

import (
	"math"
	"unique"

	"github.com/pangea-db/pangea/crdt"
)

// Reader decodes values sequentially from a string. Errors are sticky: after the first invalid value all reads return
// zero, so the caller need check only at the end. It rejects values that no merge can produce, such as a negative
// stamp, a counter total above crdt.MaxPN or an origin without a region. Returned strings share memory with the input,
// except for region names.
type Reader struct {
	input  string
	offset int
	failed bool
}

// NewReader returns a Reader positioned at the start of text.
func NewReader(text string) Reader { return Reader{input: text} }

// Done reports whether the whole input was consumed without an error.
func (r *Reader) Done() bool { return !r.failed && r.offset == len(r.input) }

// Bad reports whether a value was invalid or truncated.
func (r *Reader) Bad() bool { return r.failed }

func (r *Reader) fail() uint64 {
	r.failed, r.offset = true, len(r.input)
	return 0
}

// Expect marks the input as invalid unless ok is true. Callers use it for their own validation.
func (r *Reader) Expect(ok bool) {
	if !ok {
		r.fail()
	}
}

// Byte reads one byte.
func (r *Reader) Byte() byte {
	if r.offset == len(r.input) {
		return byte(r.fail())
	}
	r.offset++
	return r.input[r.offset-1]
}

// Bool reads a byte that is 0 or 1.
func (r *Reader) Bool() bool {
	b := r.Byte()
	r.Expect(b <= 1)
	return b == 1
}

// Uint reads an unsigned varint. It mirrors binary.Uvarint, which accepts only a byte slice.
func (r *Reader) Uint() uint64 {
	var v uint64
	for shift := 0; shift < 64; shift += 7 {
		b := r.Byte()
		if shift == 63 && b > 1 {
			return r.fail()
		}
		v |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return v
		}
	}
	return r.fail()
}

// Int reads a signed varint.
func (r *Reader) Int() int64 {
	u := r.Uint()
	return int64(u>>1) ^ -int64(u&1)
}

// Text reads a string encoded by AppendString.
func (r *Reader) Text() string {
	n := r.Uint()
	if n > uint64(len(r.input)-r.offset) {
		r.fail()
		return ""
	}
	r.offset += int(n)
	return r.input[r.offset-int(n) : r.offset]
}

// Count reads the length of a list whose items occupy at least size bytes each. It rejects a length that the remaining
// input cannot hold, so that corrupt input cannot cause a large allocation.
func (r *Reader) Count(size int) int {
	n := r.Uint()
	if n > uint64((len(r.input)-r.offset)/size) {
		return int(r.fail())
	}
	return int(n)
}

// Origin reads an origin encoded by AppendOrigin. The region name is interned rather than shared with the input,
// because origins outlive the entry.
func (r *Reader) Origin() crdt.Origin {
	region, epoch := unique.Make(r.Text()).Value(), r.Uint()
	r.Expect(region != "" && epoch > 0 && epoch <= math.MaxUint32)
	return crdt.Origin{Region: region, Epoch: uint32(epoch)}
}

// Stamp reads the stamp of a write.
func (r *Reader) Stamp() crdt.Stamp {
	s := r.Int()
	r.Expect(s >= 0)
	return crdt.Stamp(s)
}

// Part reads one total of a PN-Counter: the sum of an origin's increments, or of its decrements.
func (r *Reader) Part() int64 {
	n := r.Uint()
	r.Expect(n <= uint64(crdt.MaxPN))
	return int64(n)
}

// OriginIn reads an origin that is named by its index in table.
func (r *Reader) OriginIn(table []crdt.Origin) crdt.Origin {
	at := r.Uint()
	if at >= uint64(len(table)) {
		r.fail()
		return crdt.Origin{}
	}
	return table[at]
}

// Dots reads dots whose origins are named by their index in table.
func (r *Reader) Dots(table []crdt.Origin) []crdt.Dot {
	n := r.Count(3)
	if n == 0 {
		return nil
	}
	dots := make([]crdt.Dot, n)
	for i := range dots {
		dots[i] = crdt.Dot{Origin: r.OriginIn(table), Ordinal: r.Uint(), Seq: r.Uint()}
	}
	return dots
}
