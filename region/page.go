package region

import (
	"time"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
)

// Ref identifies a record by class and key.
type Ref struct {
	Class Class
	Key   string
}

// Item is a record as clients see it.
type Item struct {
	Ref
	// Exists is true if the record exists. A profile, counter or prefs record exists once it was written. A set or a
	// text exists while it is not empty, and a handle (unique name) while it is claimed.
	Exists bool
	// Members holds the fields of a prefs record or the tags of a set, sorted by name. A record of any other class has
	// one unnamed member, which holds its value.
	Members []Field
	// Expires is the record's expiry. The other fields are filled even if it has passed.
	Expires Expiry
	ETag    ETag   // the tag of a profile or prefs record
	Size    int    // the number of tags in the whole set, if a TagQuery or Range.TagLimit selected Members
	Next    string // the TagQuery.After of the set's next page; "" on the last page
}

// TagQuery selects some tags of a set.
type TagQuery struct {
	Limit      int    // the maximum number of tags; 0 asks only for the size
	After      string // the exclusive start tag, in scan direction; "" starts at the beginning
	Descending bool
	Has        []string // if not nil, selects those of these tags that are in the set, instead of a page
}

// ConflictFilter selects the conflicts that match all of its non-zero fields.
type ConflictFilter struct {
	Class       Class
	Key, Prefix string
}

// Value returns the value of a single-valued record, such as a profile or a counter. It returns "" if there is no
// value.
func (i *Item) Value() string {
	if len(i.Members) == 0 {
		return ""
	}
	return i.Members[0].Value
}

// MemberNames returns the record's field names or tags.
func (i *Item) MemberNames() []string {
	names := make([]string, len(i.Members))
	for n, part := range i.Members {
		names[n] = part.Name
	}
	return names
}

// Page is a consistent read of several records.
type Page struct {
	Items  []Item
	More   bool        // true if a limit cut the page short
	Next   string      // the key after which the next page of a listing starts, if More is set; this key may be absent from Items
	Vector crdt.Vector // the exact version vector at which the records were read
}

// Range selects existing records of one class, in bytewise key order.
type Range struct {
	Class      Class
	Prefix     string
	After      string // the exclusive start key, in scan direction; "" starts at the beginning
	Descending bool
	Limit      int
	TagLimit   *int      // if not nil, each set is cut to this many tags, and has its size
	Now        time.Time // records that have expired by this time are omitted
	// MaxSkippedRows limits how many expired or deleted rows the scan may skip. At the limit the page ends, even if it
	// is empty. The limit must be at least 1.
	MaxSkippedRows int
}

// Bounds returns the keys of r as an interval: from <= key < below. below is "" if there is no upper bound.
func (r Range) Bounds() (from, below string) {
	from, below = r.Prefix, prefixEnd(r.Prefix)
	switch {
	case r.After == "":
	case !r.Descending:
		from = max(from, r.After+"\x01") // the lowest possible key after r.After, since keys contain no NUL
	case below == "" || r.After < below:
		below = r.After
	}
	return from, below
}

// prefixEnd returns the least UTF-8 string that sorts after all strings with a prefix, or "" if there is none.
func prefixEnd(prefix string) string {
	for prefix != "" {
		last, size := utf8.DecodeLastRuneInString(prefix)
		prefix = prefix[:len(prefix)-size]
		for next := last + 1; next <= utf8.MaxRune; next++ {
			if utf8.ValidRune(next) {
				return prefix + string(next)
			}
		}
	}
	return ""
}
