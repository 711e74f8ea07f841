package region

import (
	"cmp"
	"math"

	"github.com/pangea-db/pangea/internal/format"
)

// Class is a data class: a consistency model with a table of its own.
type Class uint8

const (
	Profile Class = iota + 1 // last writer wins
	Counter                  // PN-Counter
	Tags                     // OR-Set, add wins
	Prefs                    // last writer wins per field of a JSON object
	Handle                   // a unique name, strongly consistent through its owner region
	Text                     // a sequence of characters, merged by package text
	Stock                    // a counter that never falls below 0: each region sells from its share
)

// Erasures is the pseudo-class of requests to erase personal data. The requests are replicated and stored like records,
// but Classes does not list this class.
const Erasures Class = 100

// Classes lists every class, in the order used wherever they are shown.
func Classes() []Class { return []Class{Profile, Counter, Tags, Prefs, Handle, Text, Stock} }

// classInfo holds the name of each data class, and the version of the log format that introduced it. Both are zero for
// an unknown class.
var classInfo = [math.MaxUint8 + 1]struct {
	name  string
	since format.Version
}{
	Profile:  {"profile", format.Initial},
	Counter:  {"counter", format.Initial},
	Tags:     {"tags", format.Initial},
	Prefs:    {"prefs", format.Initial},
	Handle:   {"handle", format.Initial},
	Text:     {"text", format.Text},
	Stock:    {"stock", format.Stock},
	Erasures: {"erasure", format.Erasure},
}

// String returns the name of the class in routes, metrics and tables.
func (c Class) String() string { return cmp.Or(classInfo[c].name, "unknown") }

// ClassNamed returns the class of that name; 0 if there is none.
func ClassNamed(name string) Class {
	for _, c := range Classes() {
		if c.String() == name {
			return c
		}
	}
	return 0
}

// MinFormat returns the version of the log format that introduced the data class, or 0 if the class is unknown.
func (c Class) MinFormat() format.Version { return classInfo[c].since }

// Pinnable reports whether keys of the class can be pinned to one region; see Pins.
func (c Class) Pinnable() bool { return c != Handle && c != Erasures }

// Deletable reports whether records of the class can be deleted and can expire. Handles (unique names) and stock
// counters cannot.
func (c Class) Deletable() bool { return c.Pinnable() && c != Stock && c.MinFormat() > 0 }

// Op is the operation of a Write.
type Op uint8

const (
	PutProfile           Op = iota + 1 // sets the profile Key to Value
	IncrCounter                        // adds Amount, which may be negative, to the counter Key
	AddTag                             // adds Member to the set Key
	RemoveTag                          // removes Member from the set Key
	PatchPrefs                         // merges Write.Fields into the preferences object Write.Key
	ClaimHandle                        // claims the unique name Write.Key for the claimant in Write.Value
	ReleaseHandle                      // releases the unique name Write.Key if the claimant in Write.Value holds it
	SpliceText                         // edits a text: replaces the character range Write.Text with the string Write.Value
	DeleteRecord                       // deletes the record Key of RecordClass
	ExpireRecord                       // deletes an expired record, unless its expiry has changed since the caller read it
	UnreserveHandle                    // cancels the reservation that an atomic batch holds on the unique name Write.Key
	AtomicBatch                        // commits all of Write.BatchWrites, or none
	StartErasure                       // starts erasing the data that Write.Erasure selects; Write.Key is the erasure's ID
	FinishErasureStage                 // records that this region has finished its work for one stage of the erasure with the ID Write.Key
	BeginErasureStage                  // advances the erasure with the ID Write.Key to its next stage, after all regions have finished the previous one
	AddStock                           // adds Write.Amount units to the stock counter Write.Key
	TakeStock                          // sells Write.Amount units of the stock counter Write.Key
	TransferStock                      // moves stock units from this region's escrow account to a peer's
	ReleaseFrozenStock                 // puts Write.Amount units from abandoned escrow accounts back on sale, and writes off the rest
	RemoveOrphanedExpiry               // removes the leftover expiry of a record that was deleted or emptied
	SetExpiry                          // changes only the expiry of the record Key of RecordClass; fails with ErrNotFound if it is absent
	SetCounter                         // adds what the counter Key lacks to have the value Amount
	SetStock                           // adds or writes off units, so that Amount are left of the stock Key
)

// Class returns the data class that op changes, or 0 if op applies to several classes.
func (op Op) Class() Class {
	switch op {
	case PutProfile:
		return Profile
	case IncrCounter, SetCounter:
		return Counter
	case AddTag, RemoveTag:
		return Tags
	case PatchPrefs:
		return Prefs
	case SpliceText:
		return Text
	case AddStock, SetStock, TakeStock, TransferStock, ReleaseFrozenStock:
		return Stock
	case StartErasure, FinishErasureStage, BeginErasureStage:
		return Erasures
	case DeleteRecord, ExpireRecord, RemoveOrphanedExpiry, SetExpiry, AtomicBatch:
		return 0
	default:
		return Handle
	}
}

// Deletes reports whether op deletes a record.
func (op Op) Deletes() bool { return op == DeleteRecord || op == ExpireRecord }

// SetsValue reports whether op sets a counter or a stock, by a difference that the writer computes.
func (op Op) SetsValue() bool { return op == SetCounter || op == SetStock }
