package region

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"strconv"

	"github.com/pangea-db/pangea/crdt"
)

// ETag identifies the visible values of a profile or prefs record. Regions with the same state compute the same tag.
// Zero means no tag. The lowest bit is set if the record exists, and the others are the sum of a hash of each value.
type ETag uint64

// With returns the tag of the record with one more row. To compute a tag, start from zero and add each row that is not
// soft-deleted, in any order. The field name of a profile is "". A removed field shows only that the record exists.
func (t ETag) With(field string, r crdt.Register) ETag {
	if r.Empty() {
		return t
	}
	return (t + hashField(field, r)) | 1
}

// Replace returns the tag of the record after a write to one field.
func (t ETag) Replace(field string, previous, current crdt.Register) ETag {
	return (t - hashField(field, previous)).With(field, current)
}

// hashField returns an even number. Its algorithm must not change, because clients keep tags across upgrades.
func hashField(field string, r crdt.Register) ETag {
	if r.Empty() || r.Null {
		return 0
	}
	b := make([]byte, 0, 128)
	for _, n := range []uint64{uint64(r.Stamp), r.Ordinal, uint64(r.Origin.Epoch), uint64(len(field))} {
		b = binary.AppendUvarint(b, n)
	}
	h := fnv.New64a()
	h.Write(append(append(b, field...), r.Origin.Region...))
	x := h.Sum64() // FNV hashes of similar inputs can cancel in a sum, so the finalizer of SplitMix64 follows.
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return ETag(x^x>>31) << 1
}

// Append appends the tag to b in hexadecimal, without quotes.
func (t ETag) Append(b []byte) []byte { return strconv.AppendUint(b, uint64(t), 16) }

// String returns the tag in hexadecimal, without quotes.
func (t ETag) String() string { return strconv.FormatUint(uint64(t), 16) }

// ParseETag is the inverse of ETag.String. For any other text it returns zero, which matches no record.
func ParseETag(text string) ETag {
	if n, _ := strconv.ParseUint(text, 16, 64); ETag(n).String() == text {
		return ETag(n)
	}
	return 0
}

// A write returns the ETag of a prefs record with at most MaxETagFields fields, and Write.IfMatch works on one with at
// most MaxIfMatchFields. Removed fields that await garbage collection count only towards the first limit. For
// Write.IfMatch they have their own, which is 20 times as high.
const MaxETagFields, MaxIfMatchFields = 256, 10_000

// ErrTooManyFields rejects a write with Write.IfMatch. Nothing was written.
var ErrTooManyFields = fmt.Errorf("a write can be conditional on the ETag of at most %d fields, and 20 times as many removed ones that await garbage collection", MaxIfMatchFields)

// The values of ConditionError.Reason.
const (
	ConditionExists  = "exists"  // Write.MustNotExist found a record
	ConditionChanged = "changed" // Write.IfMatch found a record with another tag
	ConditionGone    = "gone"    // Write.IfMatch found no record
)

// ConditionError reports that the condition of a write does not hold in this region. Nothing was written.
type ConditionError struct {
	Reason string
	Value  string // the current value of a changed record, as JSON; "" if it exceeds MaxConditionValueBytes
	ETag   ETag   // the current tag of a changed record
}

// MaxConditionValueBytes limits the size of a prefs record in ConditionError.Value.
const MaxConditionValueBytes = 256 << 10

func (e *ConditionError) Error() string { return "the condition does not hold: " + e.Reason }
