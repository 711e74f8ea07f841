package rowcache

import (
	"reflect"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region/state"
)

// MaxRowsPerKey is the maximum number of rows of a cached key. It bounds the cost of inserting a row.
const MaxRowsPerKey = 256

// rowOverheadBytes is the memory in bytes that a row uses in addition to its name and value.
const rowOverheadBytes = 16

// ValueOps defines how a table measures and copies the values of its rows.
type ValueOps[R any] struct {
	// Measure returns the number of database rows that a value occupies, which is 0 for an absent value, and its
	// approximate size in bytes.
	Measure func(R) (rows, bytes int)
	// CopySharedMemory copies any memory that a value shares with a log entry, so that the cache does not keep the entry alive.
	// If it is nil, nothing is copied.
	CopySharedMemory func(R) R
	// CloneForWrite copies the parts of a value that a transaction modifies in place, so that a failed commit leaves
	// the cached value intact. If it is nil, nothing is copied.
	CloneForWrite func(R) R
}

// MapBytes estimates the memory of m, without what its keys and values point to. A Go map has a multiple of eight slots,
// so one with a single entry is about as large as one with eight.
func MapBytes[M ~map[K]V, K comparable, V any](m M) int {
	if m == nil {
		return 0
	}
	const headerBytes, slotsPerGroup = 48, 8
	slots := slotsPerGroup
	for len(m) > slotsPerGroup && len(m) > slots*7/8 {
		slots *= 2
	}
	slotBytes := 1 + int(reflect.TypeFor[K]().Size()+reflect.TypeFor[V]().Size())
	return headerBytes + slots*slotBytes*9/8 // The allocator rounds sizes up by at most an eighth.
}

// copyWith returns clone(value), or value itself if clone is nil.
func copyWith[R any](clone func(R) R, value R) R {
	if clone == nil {
		return value
	}
	return clone(value)
}

// Row is one tag or field of a key. A row with an empty name is the only row of its key, and replaces all others.
type Row[R any] = state.NamedRow[R]

// Rows maps keys to all of their rows, sorted by name.
type Rows[R any] map[string][]Row[R]

// Get returns the named row of key, or the zero value if there is none.
func (r Rows[R]) Get(key, name string) R { return cachedRecord[R]{rows: r[key]}.get(name) }

// cachedRecord holds all rows of one key. If they exceed the size limits it holds none, and tooLarge is set.
type cachedRecord[R any] struct {
	rows     []Row[R] // sorted by name
	bytes    int
	tooLarge bool
}

// spareBytes returns the size of the unused capacity of o.rows. The slice keeps its capacity when rows are removed, and
// grows by more than one row when it is full.
func (o cachedRecord[R]) spareBytes() int {
	return (cap(o.rows) - len(o.rows)) * int(reflect.TypeFor[Row[R]]().Size())
}

func (o cachedRecord[R]) get(name string) (row R) {
	if at, there := o.find(name); there {
		return o.rows[at].Value
	}
	return row
}

func (o cachedRecord[R]) find(name string) (at int, found bool) {
	return slices.BinarySearchFunc(o.rows, name, func(r Row[R], name string) int { return strings.Compare(r.Name, name) })
}

// newRecord builds a cachedRecord from a copy of rows, because the caller continues to use the slice.
func (t *Table[K, R]) newRecord(rows []Row[R]) cachedRecord[R] {
	o, stored := cachedRecord[R]{rows: slices.Clone(rows)}, 0
	for _, r := range rows {
		n, bytes := t.valueOps.Measure(r.Value)
		o.bytes += rowOverheadBytes + len(r.Name) + bytes
		stored += n
	}
	return o.enforceLimits(stored)
}

func (o cachedRecord[R]) enforceLimits(rows int) cachedRecord[R] {
	if rows > MaxRowsPerKey || o.bytes > maxRecordBytes {
		return cachedRecord[R]{tooLarge: true}
	}
	return o
}

// withRow returns the cached record with the named row set to a new value. An empty value removes the row. The record's
// rows are modified in place.
func (t *Table[K, R]) withRow(o cachedRecord[R], name string, newValue R) cachedRecord[R] {
	if o.tooLarge {
		return o
	}
	at, there := o.find(name)
	if there {
		_, bytes := t.valueOps.Measure(o.rows[at].Value)
		o.bytes -= rowOverheadBytes + len(name) + bytes
	}
	rows, bytes := t.valueOps.Measure(newValue)
	switch {
	case rows == 0 && there:
		o.rows = slices.Delete(o.rows, at, at+1)
	case rows == 0:
	case there:
		o.rows[at].Value = copyWith(t.valueOps.CopySharedMemory, newValue)
	default:
		o.rows = slices.Insert(o.rows, at, Row[R]{Name: strings.Clone(name), Value: copyWith(t.valueOps.CopySharedMemory, newValue)})
	}
	if rows > 0 {
		o.bytes += rowOverheadBytes + len(name) + bytes
	}
	return o.enforceLimits(len(o.rows))
}
