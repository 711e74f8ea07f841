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
	maxNameBytes  = 256 // the longest prefix or field name
)

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$`)

// Definition describes an index over the records of one class whose keys have a prefix.
type Definition struct {
	Name   string       `json:"name"`
	Class  region.Class `json:"class"`
	Prefix string       `json:"prefix"`
	Fields []Field      `json:"fields"` // a counter has the one field "value", and a set has "tag"
}

// Field is an indexed member of a profile, or field of a prefs record.
type Field struct {
	Name    string `json:"name"`
	Numeric bool   `json:"numeric"`
}

// Define validates an index as topology.yaml spells it.
func Define(name, class, prefix string, by []string) (d Definition, err error) {
	d = Definition{Name: name, Class: region.ClassNamed(class), Prefix: prefix}
	switch {
	case !validName.MatchString(name):
		err = fmt.Errorf("the name %q must consist of up to 63 letters, digits, _ and -, and begin with a letter or digit", name)
	case !isPlainText(prefix):
		err = fmt.Errorf("prefix must have at most %d bytes and no control characters", maxNameBytes)
	case d.Class == region.Profile || d.Class == region.Prefs:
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

func isPlainText(s string) bool {
	return len(s) <= maxNameBytes && !strings.ContainsFunc(s, unicode.IsControl)
}

func parseFields(by []string) (fields []Field, err error) {
	if len(by) == 0 || len(by) > MaxFields {
		return nil, fmt.Errorf(`by must list 1 to %d fields, as in [country, "created:number"]`, MaxFields)
	}
	for _, spelled := range by {
		name, kind := spelled, "text"
		if colon := strings.LastIndexByte(spelled, ':'); colon >= 0 {
			name, kind = spelled[:colon], strings.TrimSpace(spelled[colon+1:])
		}
		switch {
		case kind != "text" && kind != "number":
			return nil, fmt.Errorf("by has the unknown type %q: write %q, or %q if the colon is part of the name", kind, name+":number", spelled+":text")
		case name == "" || !isPlainText(name):
			return nil, fmt.Errorf("by has the field %q, but a name must have 1 to %d bytes and no control characters; put one that looks like a number in quotes", name, maxNameBytes)
		case slices.ContainsFunc(fields, func(f Field) bool { return f.Name == name }):
			return nil, fmt.Errorf("by lists %q twice", name)
		}
		fields = append(fields, Field{name, kind == "number"})
	}
	return fields, nil
}

// FieldNames returns the fields with their types, such as "country" and "created:number".
func (d Definition) FieldNames() []string {
	names := make([]string, len(d.Fields))
	for i, f := range d.Fields {
		if names[i] = f.Name; f.Numeric {
			names[i] += ":number"
		}
	}
	return names
}

// Equal reports whether d and other are the same index.
func (d Definition) Equal(other Definition) bool {
	return d.Name == other.Name && d.Class == other.Class && d.Prefix == other.Prefix && slices.Equal(d.Fields, other.Fields)
}

// Covers reports whether key has the prefix of the index.
func (d Definition) Covers(key string) bool { return strings.HasPrefix(key, d.Prefix) }

// fingerprint identifies the definition in cursors. It is the same in all regions.
func (d Definition) fingerprint() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %s %q %q", d.Name, d.Class, d.Prefix, d.FieldNames()))
	return string(sum[:6])
}
