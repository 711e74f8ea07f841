package region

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
const NewestFormat = 2

// Format is the oldest format that has the class.
func (c Class) Format() byte {
	if c == Text {
		return 2
	}
	return 1
}

// String is the name of the class in routes, metrics and tables.
func (c Class) String() string {
	switch c {
	case Profile:
		return "profile"
	case Counter:
		return "counter"
	case Tags:
		return "tags"
	case Prefs:
		return "prefs"
	case Handle:
		return "handle"
	case Text:
		return "text"
	default:
		return "unknown"
	}
}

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
)

// Class is the data class that op changes.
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
	default:
		return Handle
	}
}
