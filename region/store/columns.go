package store

import (
	"encoding/binary"

	"github.com/jackc/pgx/v5/pgtype"
)

// registerFastArrayCodec registers fastArrayCodec for text and bigint arrays.
func registerFastArrayCodec(m *pgtype.Map) {
	for _, oid := range []uint32{pgtype.TextArrayOID, pgtype.Int8ArrayOID} {
		if t, ok := m.TypeForOID(oid); ok {
			if codec, ok := t.Codec.(*pgtype.ArrayCodec); ok {
				m.RegisterType(&pgtype.Type{Name: t.Name, OID: oid, Codec: fastArrayCodec{codec}})
			}
		}
	}
}

// fastArrayCodec encodes slices of strings and integers as Postgres arrays. It avoids the per-element allocation of pgx's
// codec, to which it delegates all other types.
type fastArrayCodec struct{ *pgtype.ArrayCodec }

// PlanEncode implements pgtype.Codec.
func (c fastArrayCodec) PlanEncode(m *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	var element uint32
	switch value.(type) {
	case []string, []*string:
		element = pgtype.TextOID
	case []int64, []uint64:
		element = pgtype.Int8OID
	}
	if format == pgtype.BinaryFormatCode && element == c.ElementType.OID {
		return arrayEncodePlan{}
	}
	return c.ArrayCodec.PlanEncode(m, oid, format, value)
}

// arrayEncodePlan is the pgtype.EncodePlan of fastArrayCodec.
type arrayEncodePlan struct{}

// Encode appends value in Postgres's binary format of arrays (array_recv).
func (arrayEncodePlan) Encode(value any, b []byte) ([]byte, error) {
	switch values := value.(type) {
	case []string:
		b = appendArrayHeader(b, 0, pgtype.TextOID, len(values))
		for _, v := range values {
			b = append(appendInt(b, len(v)), v...)
		}
	case []*string:
		b = appendArrayHeader(b, 1, pgtype.TextOID, len(values))
		for _, v := range values {
			if v == nil {
				b = appendInt(b, -1)
			} else {
				b = append(appendInt(b, len(*v)), *v...)
			}
		}
	case []int64:
		b = appendIntegers(b, values)
	case []uint64:
		b = appendIntegers(b, values)
	}
	return b, nil
}

func appendIntegers[T int64 | uint64](b []byte, values []T) []byte {
	b = appendArrayHeader(b, 0, pgtype.Int8OID, len(values))
	for _, v := range values {
		b = binary.BigEndian.AppendUint64(appendInt(b, 8), uint64(v))
	}
	return b
}

// appendArrayHeader appends the binary header of a one-dimensional array. Length-prefixed elements must follow.
func appendArrayHeader(b []byte, hasNulls, elementOID, length int) []byte {
	for _, n := range []int{1, hasNulls, elementOID, length, 1} { // the number of dimensions comes first, the lower bound last
		b = appendInt(b, n)
	}
	return b
}

func appendInt(b []byte, n int) []byte { return binary.BigEndian.AppendUint32(b, uint32(int32(n))) }
