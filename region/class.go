package region

import (
	"cmp"

	"github.com/pangea-db/pangea/internal/format"
)

// Class is a data class: a consistency model with a table of its own.
type Class uint8

const (
	Profile Class = iota + 1 // last writer wins
	Counter                  // PN-Counter
	Tags                     // OR-Set, add wins
	Prefs                    // last writer wins per field of a JSON object
	Handle                   // strong: decided by the owner region
	Text                     // a sequence of letters, merged by package text
	Stock                    // a counter that never falls below 0: each region sells from its share
)

// Erasures are written, stored and counted as a class is. They are no data class, and not among Classes.
const Erasures Class = 100

// Classes lists every class, in the order used wherever they are shown.
func Classes() []Class { return []Class{Profile, Counter, Tags, Prefs, Handle, Text, Stock} }

// about returns zeros for a class that this build does not know.
func (c Class) about() (name string, since format.Version) {
	switch c {
	case Profile:
		return "profile", format.Initial
	case Counter:
		return "counter", format.Initial
	case Tags:
		return "tags", format.Initial
	case Prefs:
		return "prefs", format.Initial
	case Handle:
		return "handle", format.Initial
	case Text:
		return "text", format.Text
	case Stock:
		return "stock", format.Stock
	case Erasures:
		return "erasure", format.Erasure
	}
	return "", 0
}

// String is the name of the class in routes, metrics and tables.
func (c Class) String() string {
	name, _ := c.about()
	return cmp.Or(name, "unknown")
}

// ClassNamed returns the class of that name; 0 if there is none.
func ClassNamed(name string) Class {
	for _, c := range Classes() {
		if c.String() == name {
			return c
		}
	}
	return 0
}

// Format is the oldest format that has the class; 0 if there is none.
func (c Class) Format() format.Version {
	_, since := c.about()
	return since
}

// Pinnable reports whether a key of the class may stay in one region: see Pins.
func (c Class) Pinnable() bool { return c != Handle && c != Erasures }

// Deletable reports whether a record of the class may be deleted, and have an Expiry. A handle is released by its owner instead, and a stock is taken.
func (c Class) Deletable() bool { return c.Pinnable() && c != Stock && c.Format() > 0 }

// Op is what a client asks a region to do.
type Op uint8

const (
	PutProfile      Op = iota + 1 // Key, Value
	IncrCounter                   // Key, By (negative: decr)
	AddTag                        // Key, Member
	RemoveTag                     // Key, Member
	PatchPrefs                    // Key, Fields
	ClaimHandle                   // Key, Value: the claimant
	ReleaseHandle                 // Key, Value: the claimant
	SpliceText                    // Key, Value: the letters to insert, At, Remove, Seen
	DeleteRecord                  // Of, Key
	ExpireRecord                  // Of, Key, Value: an Expiry that has passed. The record is deleted if it still has that one, set by an entry that Seen covers
	UnreserveHandle               // Key, Reserved
	Atomic                        // Lines
	OrderErasure                  // Key: its id, Erasure
	FinishStage                   // Key, Erasure: the stage that this region has finished, as of Seen
	BeginStage                    // Key, Erasure: the next stage, as all regions have finished the last one
	AddStock                      // Key, By
	TakeStock                     // Key, By
	GiveStock                     // Key, To, Had: that till gets half of the own one, but Most pieces at most, and By at least
	ReleaseStock                  // Key, By: so many of the frozen pieces go on sale, and the others are dropped
	ReclaimExpiry                 // Of, Key: the expiry of an absent record is removed, if Seen covers the write that emptied the record
)

// Class is the data class that op changes; 0 if the write says which.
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
	case AddStock, TakeStock, GiveStock, ReleaseStock:
		return Stock
	case OrderErasure, FinishStage, BeginStage:
		return Erasures
	case DeleteRecord, ExpireRecord, ReclaimExpiry, Atomic:
		return 0
	default:
		return Handle
	}
}

// Deletes reports whether op deletes a record.
func (op Op) Deletes() bool { return op == DeleteRecord || op == ExpireRecord }
