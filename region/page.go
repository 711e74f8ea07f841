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
	// Exists is true for a profile, counter or prefs record that was written, a non-empty set or text, and a claimed
	// handle.
	Exists bool
	// Parts holds the fields of a prefs record or the tags of a set, sorted by name. Other classes have a single
	// unnamed part.
	Parts []Field
	// Expires is the record's expiry. The other fields are filled even if it has passed.
	Expires Expiry
}

// Value returns the value of an item with one part, or "" if it has none.
func (i *Item) Value() string {
	if len(i.Parts) == 0 {
		return ""
	}
	return i.Parts[0].Value
}

// Names returns the names of the parts.
func (i *Item) Names() []string {
	names := make([]string, len(i.Parts))
	for n, part := range i.Parts {
		names[n] = part.Name
	}
	return names
}

// Page is a consistent read of several records.
type Page struct {
	Items  []Item
	More   bool        // true if a limit cut the page short
	Next   string      // if More is set on a listing, the last key scanned; its record may be absent from Items
	Vector crdt.Vector // the exact version vector at which the records were read
}

// Range selects existing records of one class, in bytewise key order.
type Range struct {
	Class      Class
	Prefix     string
	After      string // the exclusive start key, in scan direction; "" starts at the beginning
	Descending bool
	Limit      int
	Now        time.Time // records that have expired by this time are omitted
	// MaxSkipped limits how many rows of omitted records one page may scan, such as expired or deleted records that
	// await garbage collection. The page ends with the record that reaches the limit, even if it has no items.
	// MaxSkipped must be at least 1.
	MaxSkipped int
}

// Bounds returns the keys of r as an interval: from <= key < below. below is "" if there is no upper bound.
func (r Range) Bounds() (from, below string) {
	from, below = r.Prefix, prefixEnd(r.Prefix)
	switch {
	case r.After == "":
	case !r.Descending:
		from = max(from, r.After+"\x01") // keys have no control characters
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
