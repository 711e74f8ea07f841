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

// Erasures is a pseudo-class: erasures are replicated, stored and counted like records, but Classes does not list them.
const Erasures Class = 100

// Classes lists every class, in the order used wherever they are shown.
func Classes() []Class { return []Class{Profile, Counter, Tags, Prefs, Handle, Text, Stock} }

// classInfo holds the name of each class and the format that introduced it. Both are zero for an unknown class.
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

// Format returns the format that introduced the class, or 0 if the class is unknown.
func (c Class) Format() format.Version { return classInfo[c].since }

// Pinnable reports whether keys of the class can be pinned to one region; see Pins.
func (c Class) Pinnable() bool { return c != Handle && c != Erasures }

// Deletable reports whether records of the class can be deleted and can expire. Handles are released instead, and stock
// is sold.
func (c Class) Deletable() bool { return c.Pinnable() && c != Stock && c.Format() > 0 }

// Op is the operation of a Write. The comment on each constant names the fields of Write that the operation uses.
type Op uint8

const (
	PutProfile         Op = iota + 1 // sets the profile Key to Value
	IncrCounter                      // adds By, which may be negative, to the counter Key
	AddTag                           // adds Member to the set Key
	RemoveTag                        // removes Member from the set Key
	PatchPrefs                       // merges Fields into the prefs Key
	ClaimHandle                      // claims the handle Key for the claimant in Value
	ReleaseHandle                    // releases the handle Key if the claimant in Value holds it
	SpliceText                       // replaces the range Text in version Seen of the text Key with Value
	DeleteRecord                     // deletes the record Key of RecordClass
	ExpireRecord                     // like DeleteRecord, if the record's expiry still equals Value and Seen covers the entry that set it
	UnreserveHandle                  // aborts Handle.Reservation of the handle Key
	Atomic                           // commits all writes in Lines, or none
	StartErasure                     // starts Erasure under the ID in Key
	FinishErasureStage               // records that this region, at version Seen, has finished Erasure.Stage of the erasure Key
	BeginErasureStage                // advances the erasure Key to Erasure.Stage, after all regions have finished the previous stage
	AddStock                         // adds By units to the stock Key
	TakeStock                        // sells By units of the stock Key
	TransferStock                    // transfers half of the local units of Key to Stock.Recipient, capped by Stock.Limit but at least By
	ReleaseStock                     // puts By frozen units of Key back on sale, and writes off the other frozen units
	ReclaimExpiry                    // removes the expiry of the absent record Key of RecordClass, if Seen covers the write that emptied it
)

// Class returns the data class that op changes, or 0 if op applies to several classes.
func (op Op) Class() Class {
	switch op {
	case PutProfile:
		return Profile
	case IncrCounter:
		return Counter
	case AddTag, RemoveTag:
		return Tags
	case PatchPrefs:
		return Prefs
	case SpliceText:
		return Text
	case AddStock, TakeStock, TransferStock, ReleaseStock:
		return Stock
	case StartErasure, FinishErasureStage, BeginErasureStage:
		return Erasures
	case DeleteRecord, ExpireRecord, ReclaimExpiry, Atomic:
		return 0
	default:
		return Handle
	}
}

// Deletes reports whether op deletes a record.
func (op Op) Deletes() bool { return op == DeleteRecord || op == ExpireRecord }
