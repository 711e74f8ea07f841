package region

import (
	"cmp"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Field is one member of a JSON merge patch.
type Field struct {
	Name  string
	Value string // the field's value, as JSON
	Null  bool   // true if the patch removes the field
}

// Write is one validated request to change state. The writer turns it into events. The constants of Op list the fields
// that each operation uses.
type Write struct {
	Op          Op
	RecordClass Class // the record's class, if Op applies to several classes
	Key         string
	Member      string // the tag to add or remove
	Value       string
	Amount      int64 // the amount by which a counter or a stock changes, or its new value
	Fields      []Field
	BatchWrites []Write // the writes of an atomic batch, which commit together or not at all
	// BaseVersion is the version on which the caller has based the write. For a text edit, nil means the current version.
	BaseVersion crdt.Vector

	Text   TextArgs
	Handle HandleArgs
	Stock  StockArgs

	Erasure   *Erasure // the new erasure, or the progress of an erasure, that this write records
	ErasureID string   // the ID of the erasure that requires this deletion or release; "" for a client's write

	// Expires is the record's new expiry. The empty value leaves the stored expiry unchanged.
	Expires Expiry
	// ExpiresAfter, if it is not zero, replaces Expires by the time of the commit plus this duration.
	ExpiresAfter time.Duration
	// IfMatch, if it is not nil, makes the write fail with a ConditionError unless the profile or prefs record has one of
	// these tags in this region.
	IfMatch []ETag
	// MustNotExist makes the write fail with a ConditionError if the record exists in this region.
	MustNotExist bool
	// MustExist makes the write fail with ErrNotFound unless the record exists in this region.
	MustExist bool
	// AwaitsReplication is true if the caller waits until other regions have stored the write. For writes to handles
	// (unique names), that is assumed even if the flag is false.
	AwaitsReplication bool
	// ContinuesBatch is true if earlier lines of the same batch were passed to the writer in an earlier call.
	ContinuesBatch bool

	// Idempotency makes the write take effect at most once in this region, if its Key is set.
	Idempotency Idempotency
}

// TextArgs is the range that a text edit replaces. Its offset and length are in Unicode code points, and refer to the
// text as the client read it (Write.BaseVersion).
type TextArgs struct {
	Offset      int // the offset at which characters are removed and inserted, or EndOfText
	RemoveCount int // the number of characters to remove
}

// HandleArgs are the arguments of a claim, a release or a reservation of a handle (unique name).
type HandleArgs struct {
	// Term is the election term in which this region leads the handle's shard. It is 0 if the regions have never held
	// an election.
	Term uint64
	// WorldDigest is the hash of the topology.yaml that assigns the handle's shard to this region. It is "" if the
	// region was elected as the shard's leader instead.
	WorldDigest string
	// OnlyIfHeld turns a claim into a lookup: the claim reports the handle's current holder, and fails instead of
	// acquiring a free handle.
	OnlyIfHeld bool
	// RewriteInCurrentTerm makes the leader write an existing claim from an earlier term again in its own term, so that
	// a delayed write of a deposed leader cannot override the claim.
	RewriteInCurrentTerm bool
	// ReserveFor, if set, makes the write the prepare phase of the given atomic batch: the handle is locked for the
	// batch, but not yet claimed or released. Preparing a claim requires a free handle.
	ReserveFor BatchID
	// Reservation is the log position of the reservation that this write commits or aborts.
	Reservation Position
}

// StockArgs are the arguments of a transfer of stock from this region's escrow account to another region's, or of SetStock.
type StockArgs struct {
	Recipient            crdt.Origin // the escrow account that receives the units
	UnitsAlreadyReceived int64       // the number of units that Recipient has received from this account so far
	MaxTransfer          int64       // the maximum number of units that Recipient needs; 0 means no limit
	Restock              bool        // SetStock may raise a stock that has sales
}

// Class returns the data class that w changes.
func (w *Write) Class() Class { return cmp.Or(w.Op.Class(), w.RecordClass) }

// DeletesOrChangesExpiry reports whether w deletes a record, or sets or removes an expiry. Such a write needs format.Deletion.
func (w *Write) DeletesOrChangesExpiry() bool {
	return w.Op.Deletes() || w.Op == RemoveOrphanedExpiry || w.Expires != "" || w.ExpiresAfter != 0
}

// EndOfText is the value of TextArgs.Offset that denotes the position after the last character.
const EndOfText = -1

// Idempotency holds a client's idempotency key and a hash of the request. Reusing the key for a different request is an
// error.
type Idempotency struct {
	Key   string
	Hash  Checksum
	Flags RequestFlags
}

// RequestFlags is stored with an idempotency key to detect reuse of the key with different options. It records the kind
// of condition, and whether the expiry is set, removed or kept. It omits the expiry time, which may differ in
// a retry. Zero means that an older build stored no flags.
type RequestFlags uint8

// RequestFlags returns the flags for the expiry and the conditions of w.
func (w *Write) RequestFlags() RequestFlags {
	const keepsExpiry, removesExpiry, setsExpiry, firstConditionBit RequestFlags = 1, 2, 3, 4
	terms := setsExpiry
	switch {
	case w.Expires == "" && w.ExpiresAfter == 0:
		terms = keepsExpiry
	case w.Expires == NeverExpires:
		terms = removesExpiry
	}
	for i, set := range []bool{w.MustExist, w.MustNotExist, w.IfMatch != nil} {
		if set {
			terms |= firstConditionBit << i
		}
	}
	return terms
}

// Outcome classifies the result of a write. Only Done and HandleClaimed (a successful claim) can have changed state.
type Outcome uint8

const (
	Done              Outcome = iota + 1 // the write committed, or was a no-op such as removing an absent tag
	HandleClaimed                        // a handle was claimed
	HandleAlreadyHeld                    // the claimant holds the handle already
	HandleTaken                          // another claimant holds the handle
	HandleFree                           // the handle to release is not claimed
)

// Result is the outcome of a write, with the value and log position to report to the client.
type Result struct {
	Outcome Outcome
	Changed bool   // true if the write added a tag that was absent, removed one that was present, or set a new value
	ETag    ETag   // the tag of a profile or prefs record after the write; zero if it is absent or exceeds MaxETagFields
	Value   string // a counter's new value, a StockLevel, or the holder of a handle (unique name); for a batch, see BatchResults
	Expires Expiry // the record's expiry; "" if it has none
	// Vector is the region's applied version vector after the commit.
	Vector crdt.Vector
	// Position is the log entry on which the result depends: the write's own entry, or the entry of the existing row
	// that determined the outcome. It is zero if there is no such entry.
	Position Position
	Replayed bool // true if this is the stored result of an earlier request with the same idempotency key
}

// PackValue returns the ETag, or else Changed and Value, as a string for a stored result or for the result of a
// batch. Older builds ignore that string for the classes that have an ETag or Changed.
func (r *Result) PackValue() string {
	switch {
	case r.ETag != 0:
		return "etag:" + r.ETag.String()
	case r.Changed:
		return "changed" + r.Value
	}
	return r.Value
}

// UnpackValue is the inverse of PackValue. It must not be given the claimant of a handle, which can be any string.
func (r *Result) UnpackValue(packed string) {
	r.Value, r.Changed = strings.CutPrefix(packed, "changed")
	if tag, ok := strings.CutPrefix(packed, "etag:"); ok {
		r.Value, r.ETag = "", ParseETag(tag)
	}
}

// Position identifies an entry in a log.
type Position struct {
	Origin crdt.Origin `json:"origin"`
	Seq    uint64      `json:"seq"`
}

// Vector returns the smallest version vector that covers the entry.
func (p Position) Vector() crdt.Vector {
	if p.Seq == 0 {
		return crdt.Vector{}
	}
	return crdt.Vector{p.Origin: p.Seq}
}
