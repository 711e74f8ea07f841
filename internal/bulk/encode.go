package bulk

import (
	"encoding/binary"
	"math"
	"time"
)

// NullableText is a text value that is sent as NULL if Null is true.
type NullableText struct {
	Text string
	Null bool
}

// NullIfEmpty returns s as a value that is NULL if s is empty.
func NullIfEmpty(s string) NullableText { return NullableText{s, s == ""} }

// postgresEpochMicros is the start of the year 2000, from which Postgres counts timestamps.
const postgresEpochMicros = 946_684_800_000_000

// nullLength is the length that stands for NULL.
const nullLength = math.MaxUint32

// appendValue appends the length of value and its binary form, which is how Postgres reads the elements of an array.
func appendValue(b []byte, value any) []byte {
	switch v := value.(type) {
	case string:
		return append(binary.BigEndian.AppendUint32(b, uint32(len(v))), v...)
	case []byte:
		return append(binary.BigEndian.AppendUint32(b, uint32(len(v))), v...)
	case NullableText:
		if v.Null {
			return binary.BigEndian.AppendUint32(b, nullLength)
		}
		return append(binary.BigEndian.AppendUint32(b, uint32(len(v.Text))), v.Text...)
	case int64:
		return appendBigint(b, uint64(v))
	case uint64:
		return appendBigint(b, v)
	case time.Time:
		return appendBigint(b, uint64(v.UnixMicro()-postgresEpochMicros))
	}
	panic("bulk: a value has an unsupported type") // Printing the value would move all values to the heap.
}

func appendBigint(b []byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, 8), n)
}

// span is the part of a batch's buffer that holds the encoded values of one row.
type span struct{ start, end int }

// firstValue returns the row's first value without its length, or nil if it is NULL.
func (s span) firstValue(data []byte) []byte {
	n := binary.BigEndian.Uint32(data[s.start:])
	if n == nullLength {
		return nil
	}
	return data[s.start+4:][:n]
}

// appendScalars appends each value of row to params.
func appendScalars(params [][]byte, data []byte, row span) [][]byte {
	for row.start < row.end {
		value := row.firstValue(data)
		params, row.start = append(params, value), row.start+4+len(value)
	}
	return params
}

// appendArray appends the first value of each row as a binary array (array_recv), and removes that value from the rows.
func appendArray(b, data []byte, rows []span, elementType uint32) []byte {
	const dimensions, mayHaveNulls, lowerBound = 1, 1, 1
	for _, n := range []uint32{dimensions, mayHaveNulls, elementType, uint32(len(rows)), lowerBound} {
		b = binary.BigEndian.AppendUint32(b, n)
	}
	for i, row := range rows {
		rows[i].start += 4 + len(row.firstValue(data))
		b = append(b, data[row.start:rows[i].start]...)
	}
	return b
}
