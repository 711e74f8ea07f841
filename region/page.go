package region

import (
	"time"
	"unicode/utf8"

	"github.com/pangea-db/pangea/crdt"
)

// Ref names a record.
type Ref struct {
	Class Class
	Key   string
}

// Item is a record as clients see it.
type Item struct {
	Ref
	// Exists is true of a profile, a counter or prefs that were written, of tags or a text that are not empty, and of
	// a handle that is held.
	Exists bool
	// Parts are the fields of prefs, or tags, sorted by name. Other classes have one part without a name.
	Parts []Field
	// Expires is when the record ends. The other fields do not depend on whether it has.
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

// Page is several records at one moment.
type Page struct {
	Items  []Item
	More   bool        // a limit has ended the page early
	Next   string      // of a list with More: the last key that the page covers. Its record need not be visible
	Vector crdt.Vector // exactly what the region had applied at that moment
}

// Range selects the records of a class that exist, in the order of their keys' bytes.
type Range struct {
	Class      Class
	Prefix     string
	After      string // the range begins after this key, in its direction; "" at its start
	Descending bool
	Limit      int
	Now        time.Time // records that have ended by then are left out
	// MaxSkipped bounds the rows that a page reads of records that it leaves out, such as expired or deleted ones that await garbage
	// collection. The page ends with the record that reaches it, even if it has no items. It is at least 1.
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
