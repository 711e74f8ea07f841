package region

import (
	"cmp"
	"encoding/binary"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/crdt/wire"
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
)

// Classes lists every class, in the order used wherever they are shown.
func Classes() []Class { return []Class{Profile, Counter, Tags, Prefs, Handle, Text} }

// NewestFormat is that of entries and snapshots. This build reads it and all before it. The first byte of an entry's payload is
// its format; a reader refuses newer ones. A new class, kind of event or rule of merging is a new format, and is written only
// once every region reads it: see position.View.PeersWithout.
//
//	1  the first release
//	2  Text and Withheld
//	3  RecordDelete and ExpirySet
const NewestFormat = 3

// DeletionFormat is the oldest format that has deletions and expiries.
const DeletionFormat = 3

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
func (c Class) Pinnable() bool { return c != Handle }

// Deletable reports whether a record of the class may be deleted, and have an Expiry. A handle is released by its owner instead.
func (c Class) Deletable() bool { return c != Handle && c.Format() > 0 }

// Op is what a client asks a region to do.
type Op uint8

const (
	PutProfile    Op = iota + 1 // Key, Value
	IncrCounter                 // Key, By (negative: decr)
	AddTag                      // Key, Member
	RemoveTag                   // Key, Member
	PatchPrefs                  // Key, Fields
	ClaimHandle                 // Key, Value: the claimant
	ReleaseHandle               // Key, Value: the claimant
	SpliceText                  // Key, Value: the letters to insert, At, Remove, Seen
	DeleteRecord                // Of, Key
	ExpireRecord                // Of, Key, Value: the Expiry that has passed. A region deletes the record by itself, if it still has that one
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
	case DeleteRecord, ExpireRecord:
		return 0
	default:
		return Handle
	}
}

// Kind says what an event does. The numbers are part of the wire format.
type Kind uint8

const (
	ProfilePut Kind = 1 // Key, Value, Stamp
	CounterSet Kind = 2 // Key, PN: the origin's whole share, not the difference
	TagAdd     Kind = 3 // Key, Member, Dots: the adds that this one replaces
	TagRemove  Kind = 4 // Key, Member, Dots: the adds that are taken away
	PrefSet    Kind = 5 // Key, Member, Value or Null, Stamp
	HandleSet  Kind = 6 // Key, Value (the claimant) or Null (released), Stamp
	TextSplice Kind = 7 // Key, Splice
	Withheld   Kind = 8 // Of: an event of a key that stays in its region (I11)

	RecordDelete Kind = 9  // Of, Key, Stamp, Expired, Taken
	ExpirySet    Kind = 10 // Of, Key, Value (an Expiry) or Null, Stamp
)

// Class is the data class that events of kind k change; 0 if the event says which.
func (k Kind) Class() Class {
	switch k {
	case ProfilePut:
		return Profile
	case CounterSet:
		return Counter
	case TagAdd, TagRemove:
		return Tags
	case PrefSet:
		return Prefs
	case HandleSet:
		return Handle
	case TextSplice:
		return Text
	}
	return 0
}

// Event is one committed change: the unit of accounting (I9). Which fields are
// set depends on Kind.
type Event struct {
	Kind   Kind
	Key    string
	Member string     // a tag, or a field of prefs
	Value  string     // JSON text as it was sent, compacted; of a handle, the claimant
	Null   bool       // the field or the handle is given up
	Stamp  crdt.Stamp // of last-writer-wins kinds
	PN     crdt.PN
	Dots   []crdt.Dot
	Splice *text.Op
	Of     Class // of a kind that all classes have

	Expired bool         // of a deletion, as in crdt.Deletion
	Taken   crdt.Counter // of the deletion of a counter: the shares that its region had seen
}

// Class is the data class that an event changes.
func (ev *Event) Class() Class { return cmp.Or(ev.Kind.Class(), ev.Of) }

// appendFields appends what follows the kind and the key in an entry.
func (ev *Event) appendFields(b []byte, table []crdt.Origin) []byte {
	switch ev.Kind {
	case ProfilePut:
		b = binary.AppendVarint(b, int64(ev.Stamp))
		b = wire.AppendString(b, ev.Value)
	case CounterSet:
		b = binary.AppendUvarint(b, uint64(ev.PN.P))
		b = binary.AppendUvarint(b, uint64(ev.PN.N))
	case TagAdd, TagRemove:
		b = wire.AppendString(b, ev.Member)
		b = appendDots(b, ev.Dots, table)
	case PrefSet:
		b = wire.AppendString(b, ev.Member)
		b = ev.appendNullable(b)
	case HandleSet:
		b = ev.appendNullable(b)
	case TextSplice:
		b = appendSplice(b, ev.Splice, table)
	case RecordDelete:
		b = ev.appendDeletion(b, table)
	case ExpirySet:
		b = ev.appendNullable(append(b, byte(ev.Of)))
	}
	return b
}

func (ev *Event) decodeFields(r *wire.Reader, table []crdt.Origin) {
	switch ev.Kind {
	case ProfilePut:
		ev.Stamp, ev.Value = r.Stamp(), r.Text()
	case CounterSet:
		ev.PN = crdt.PN{P: r.Part(), N: r.Part()}
	case TagAdd, TagRemove:
		ev.Member, ev.Dots = r.Text(), r.Dots(table)
	case PrefSet:
		ev.Member = r.Text()
		ev.decodeNullable(r)
	case HandleSet:
		ev.decodeNullable(r)
	case TextSplice:
		ev.Splice = decodeSplice(r, table)
	case RecordDelete:
		ev.decodeDeletion(r, table)
	case ExpirySet:
		ev.decodeExpiry(r)
	default:
		r.Expect(false)
	}
}
