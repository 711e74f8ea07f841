package region

import "cmp"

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

// NewestFormat is that of entries and snapshots. This build reads it and all before it. The first byte of an entry's payload is
// its format; a reader refuses newer ones. A new class, kind of event or rule of merging is a new format, and is written only
// once every region reads it: see position.View.PeersWithout.
//
//	1  the first release
//	2  Text and Withheld
//	3  RecordDelete and ExpirySet
//	4  HandleReserve
//	5  ErasureStep; released handles are forgotten
//	6  StockSet
//	7  RecordDelete and ExpirySet with Event.Generational
const NewestFormat = 7

// DeletionFormat is the oldest format that has deletions and expiries.
const DeletionFormat = 3

// AtomicFormat is the oldest format that has reservations. A build that reads it knows atomic batches.
const AtomicFormat = 4

// ErasureFormat is the oldest format that has erasures.
const ErasureFormat = 5

// StockFormat is the oldest format that has the class Stock.
const StockFormat = 6

// GenerationFormat is the oldest format in which an expiry begins a new generation of a record in every class.
const GenerationFormat = 7

// about returns zeros for a class that this build does not know.
func (c Class) about() (name string, format byte) {
	switch c {
	case Profile:
		return "profile", 1
	case Counter:
		return "counter", 1
	case Tags:
		return "tags", 1
	case Prefs:
		return "prefs", 1
	case Handle:
		return "handle", 1
	case Text:
		return "text", 2
	case Stock:
		return "stock", StockFormat
	case Erasures:
		return "erasure", ErasureFormat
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
func (c Class) Format() byte {
	_, format := c.about()
	return format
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
