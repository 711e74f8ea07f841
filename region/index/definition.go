package index

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/pangea-db/pangea/region"
)

// MaxFields and MaxValueBytes keep an entry below the 2,704 bytes that a B-tree of Postgres accepts.
const (
	MaxIndexes    = 16
	MaxFields     = 4
	MaxValueBytes = 512 // the bytes of a text, or digits of a number, that determine its order
	maxNameBytes  = 256 // the longest prefix, suffix or field name
)

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$`)

// Definition describes an index over the records of one class whose keys have a prefix and a suffix.
type Definition struct {
	Name   string       `json:"name"`
	Class  region.Class `json:"class"`
	Prefix string       `json:"prefix"`
	Suffix string       `json:"suffix,omitempty"`
	Fields []Field      `json:"fields"` // a counter has the one field "value", and a set has "tag"
}

// Define validates an index as topology.yaml spells it.
func Define(name, class, prefix string, by []string) (d Definition, err error) {
	d = Definition{Name: name, Class: region.ClassNamed(class), Prefix: prefix}
	switch {
	case !validName.MatchString(name):
		err = fmt.Errorf("the name %q must consist of up to 63 letters, digits, _ and -, and begin with a letter or digit", name)
	case !isPlainText(prefix):
		err = fmt.Errorf("prefix must have at most %d bytes and no control characters", maxNameBytes)
	case d.HasNamedFields():
		d.Fields, err = parseFields(by)
	case d.Class != region.Counter && d.Class != region.Tags:
		err = fmt.Errorf("class is %q, but must be profile, prefs, counter or tags", class)
	case len(by) > 0:
		err = fmt.Errorf("an index of class %s takes no \"by\": counters are ordered by value, and sets by tag", class)
	case d.Class == region.Counter:
		d.Fields = []Field{{Name: "value", Numeric: true}}
	default:
		d.Fields = []Field{{Name: "tag"}}
	}
	return d, err
}

// WithSuffix returns d restricted to the keys that end with suffix.
func (d Definition) WithSuffix(suffix string) (Definition, error) {
	if !isPlainText(suffix) {
		return d, fmt.Errorf("suffix must have at most %d bytes and no control characters", maxNameBytes)
	}
	d.Suffix = suffix
	return d, nil
}

// WithPointers returns d with the names of its fields read as JSON Pointers.
func (d Definition) WithPointers() (_ Definition, err error) {
	if !d.HasNamedFields() {
		return d, fmt.Errorf("an index of class %s takes no \"pointers\"", d.Class)
	}
	d.Fields = slices.Clone(d.Fields)
	for i := 0; i < len(d.Fields) && err == nil; i++ {
		d.Fields[i], err = d.Fields[i].asPointer()
	}
	return d, err
}

func isPlainText(s string) bool {
	return len(s) <= maxNameBytes && !strings.ContainsFunc(s, unicode.IsControl)
}

// HasNamedFields reports whether the class takes "by". Only the records of such a class can lack an indexed value.
func (d Definition) HasNamedFields() bool {
	return d.Class == region.Profile || d.Class == region.Prefs
}

// HasPointers reports whether the fields are given as JSON Pointers.
func (d Definition) HasPointers() bool { return len(d.Fields) > 0 && d.Fields[0].Pointer != "" }

// FieldNames returns the fields with any type but text, such as "country" and "created:number".
func (d Definition) FieldNames() []string {
	names := d.TypedFieldNames()
	for i := range names {
		names[i] = strings.TrimSuffix(names[i], ":"+textType)
	}
	return names
}

// TypedFieldNames returns the fields in the form that Define reads even if a name contains a colon.
func (d Definition) TypedFieldNames() []string {
	names := make([]string, len(d.Fields))
	for i, f := range d.Fields {
		names[i] = f.spelling() + ":" + f.typeName()
	}
	return names
}

// Equal reports whether d and other are the same index.
func (d Definition) Equal(other Definition) bool {
	return d.Name == other.Name && d.Class == other.Class && d.Prefix == other.Prefix && d.Suffix == other.Suffix && slices.Equal(d.Fields, other.Fields)
}

// Covers reports whether key consists of the prefix of the index, any text, and its suffix.
func (d Definition) Covers(key string) bool {
	rest, ok := strings.CutPrefix(key, d.Prefix)
	return ok && strings.HasSuffix(rest, d.Suffix)
}

// isValidInRelease040 reports whether release 0.4.0 accepts the definition.
func (d Definition) isValidInRelease040() bool {
	return d.Suffix == "" && !d.HasPointers() && !slices.ContainsFunc(d.Fields, func(f Field) bool { return f.Boolean })
}

// fingerprint identifies the definition in cursors. It is the same in all regions and releases.
func (d Definition) fingerprint() string {
	text := fmt.Appendf(nil, "%q %s %q %q", d.Name, d.Class, d.Prefix, d.FieldNames())
	if !d.isValidInRelease040() {
		text = fmt.Appendf(text, " %q %t %q", d.Suffix, d.HasPointers(), d.TypedFieldNames())
	}
	sum := sha256.Sum256([]byte(region.EscapeNewerRunes(string(text))))
	return string(sum[:6])
}
