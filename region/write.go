package region

import (
	"cmp"

	"github.com/pangea-db/pangea/crdt"
)

// Field is one member of a merge patch.
type Field struct {
	Name  string
	Value string // JSON text
	Null  bool   // remove the field
}

// Write is one validated request to change state. The writer makes events of it.
type Write struct {
	Op     Op
	Of     Class // of an op that all classes have
	Key    string
	Member string
	Value  string
	By     int64
	Fields []Field
	At     int         // place in a text where letters are removed and inserted; End if it is the end
	Remove int         // how many letters to remove
	Seen   crdt.Vector // version of the text whose letters At and Remove count; nil for the present one
	Term   uint64      // of a handle: that in which this region decides (Leader); 0 if the regions have never agreed on one
	Held   bool        // of a handle: a claim must not take it if it is free
	Keep   bool        // of a handle: whoever holds it by a decision of an earlier term holds it by this one
	World  string      // the digest of the topology.yaml that says who decides; "" if a leader does

	Lines    []Write  // of an atomic batch: all of them are written, or none
	For      Batch    // of a handle: its owner only reserves it for that batch. A claim then needs a free handle
	Reserved Position // of a handle: the reservation by which this region decides about it

	To   crdt.Origin // of a gift: the till
	Had  int64       // how many pieces it has had from this one
	Most int64       // and how many it needs at most, if that is above 0

	Erasure *Erasure // a step of one
	Obeys   string   // of a deletion or a release: the id of the erasure that demands it

	// Expires is when the record ends from now on; "" leaves that as it is.
	Expires Expiry
	// MustExist refuses the write with ErrGone unless the record exists in this region.
	MustExist bool
	// Awaited: somebody waits until other regions store the write, as always if it is of a handle.
	Awaited bool

	// Once, if its Key is set, makes the write happen at most once in this region.
	Once Idempotency
}

// Class is the data class that w changes.
func (w *Write) Class() Class { return cmp.Or(w.Op.Class(), w.Of) }

// Deletes reports whether w deletes a record, now or later, or takes that back: see DeletionFormat.
func (w *Write) Deletes() bool {
	return w.Op.Deletes() || w.Op == ReclaimExpiry || w.Expires != ""
}

// End is the place behind the last letter of a text.
const End = -1

// Idempotency is a client's name for one write, and a hash of the request that
// came with it: the same name with another request is an error.
type Idempotency struct {
	Key   string
	Hash  Checksum
	Terms Terms
}

// Terms are the parts of a request that its Hash leaves out: whether the record must exist, and whether the request sets an
// expiry, removes it, or leaves it unchanged. They omit the time of an expiry, because a retry may compute that anew from a TTL.
// The values are stored. Zero means unknown: builds up to 528b526a stored none.
type Terms uint8

// TermsOf returns the terms of a request.
func TermsOf(expires Expiry, mustExist bool) Terms {
	const keepsExpiry, removesExpiry, setsExpiry, ifExists Terms = 1, 2, 3, 4
	terms := setsExpiry
	switch expires {
	case "":
		terms = keepsExpiry
	case Never:
		terms = removesExpiry
	}
	if mustExist {
		terms |= ifExists
	}
	return terms
}

// Outcome is how a write ended. Only Done and Created changed anything.
type Outcome uint8

const (
	Done    Outcome = iota + 1 // committed, or nothing to change (an absent tag removed)
	Created                    // a handle was claimed
	Same                       // the claimant holds the handle already
	Taken                      // another claimant holds the handle
	Free                       // the handle to release is not claimed
)

// Result is the answer to a write.
type Result struct {
	Outcome Outcome
	Value   string // of a counter: its value after the write; of a stock: its Level; of a handle: who holds it; of a batch: see Values
	Expires Expiry // when the record ends; "" if it does not
	// Vector is what the region had applied once this was committed.
	Vector crdt.Vector
	// Position is the entry that this answer rests on: the write's own, or that of
	// the row which decided it. Zero if the answer rests on nothing.
	Position Position
	Replayed bool // an earlier answer under the same idempotency key
}

// Position is a place in a log.
type Position struct {
	Origin crdt.Origin `json:"origin"`
	Seq    uint64      `json:"seq"`
}

// Vector is what has to be applied to have the entry.
func (p Position) Vector() crdt.Vector {
	if p.Seq == 0 {
		return crdt.Vector{}
	}
	return crdt.Vector{p.Origin: p.Seq}
}
