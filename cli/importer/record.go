package importer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
)

const (
	classNames    = "profile, prefs, counter, tags, handle, text or stock"
	maxNameBytes  = 256
	maxValueBytes = 64 << 10 // the regions' limit for a profile, or a field of prefs
	maxTextChars  = 1_000_000
)

var errTooLarge = errors.New("the value is too large")

// record is the state that one row asks for, and the result of importing it. The class determines which content is set.
type record struct {
	client.Ref
	line int
	row  string // the row as it was read

	value   json.RawMessage
	fields  object
	tags    []string
	text    string     // a text, or the claimant of a handle
	count   int64      // the value of a counter, or the units of a stock
	expires *time.Time // nil keeps the stored expiry, and the zero time removes it

	outcome    client.Outcome // the result of setting a counter or stock
	difference string         // how the stored record differed; empty if it was equal
	err        error          // why the row was not imported
}

// contentMember returns the member of an export line that has the content of a class, or "" for an unknown class.
func contentMember(class client.Class) string {
	switch class {
	case client.ClassProfile, client.ClassPrefs, client.ClassCounter:
		return "value"
	case client.ClassTags, client.ClassText:
		return string(class)
	case client.ClassHandle:
		return "claimant"
	case client.ClassStock:
		return "left"
	}
	return ""
}

// fromExport fills r from a line of `pangea export`.
func (r *record) fromExport(line object) error {
	r.Class, r.Key = client.Class(textOf(line.get("class"))), textOf(line.get("key"))
	member := contentMember(r.Class)
	if member == "" {
		return fmt.Errorf(`"class" must be %s; a file that is not an export needs --class and --key`, classNames)
	}
	content := line.get(member)
	if content == nil {
		return fmt.Errorf("the member %q is missing", member)
	}
	if string(line.get("unescape")) == "true" {
		content = terminal.Unescape(content)
	}
	return cmp.Or(checkNames("key", r.Key), r.setContent(content), r.setExpiry(textOf(line.get("expires")), ""))
}

// setContent decodes and validates the content for the record's class.
func (r *record) setContent(value json.RawMessage) (err error) {
	switch r.Class {
	case client.ClassProfile:
		r.value, err = fitValue(value, maxValueBytes)
		return err
	case client.ClassPrefs:
		if r.fields, err = objectOf(value); err != nil {
			return fmt.Errorf("the fields of prefs: %w", err)
		}
		return r.fitFields()
	case client.ClassTags:
		if value[0] == '[' {
			return input.EachMember(value, func(_ string, tag json.RawMessage) error { return r.addTag(tag) })
		}
		return r.addTag(value)
	case client.ClassText:
		if r.text = textOf(value); utf8.RuneCountInString(r.text) > maxTextChars {
			return fmt.Errorf("%w: a text has at most %d characters", errTooLarge, maxTextChars)
		}
	case client.ClassHandle:
		r.text = textOf(value)
		return checkNames("claimant", r.text)
	default:
		var ok bool
		if r.count, ok = wholeNumber(textOf(value)); !ok {
			return fmt.Errorf("a %s must be a whole number of at most 64 bits, not %.40s", r.Class, value)
		}
	}
	return nil
}

// fitFields checks the names of the fields, and applies fitValue to their values.
func (r *record) fitFields() (err error) {
	for i, f := range r.fields {
		if err := checkNames("field name", f.name); err != nil {
			return err
		}
		if r.fields[i].value, err = fitValue(f.value, maxValueBytes-quotedLength(f.name)-len("{:}")); err != nil {
			return fmt.Errorf("the field %.40q: %w", f.name, err)
		}
	}
	return nil
}

func (r *record) addTag(tag json.RawMessage) error {
	if isContainer(tag) || isMissing(tag) {
		return fmt.Errorf("a tag must be a text or a number, not %.40s; name a nested member as in {role.name}", tag)
	}
	r.tags = append(r.tags, textOf(tag))
	return checkNames("tag", r.tags[len(r.tags)-1])
}

// fitValue returns value in at most limit bytes. If necessary it removes spaces and optional escapes, such as those that
// an export adds for the sake of terminals.
func fitValue(value json.RawMessage, limit int) (json.RawMessage, error) {
	if len(value) <= limit && isPlain(value) {
		return value, nil
	}
	if err := checkRawSize(value); err != nil {
		return nil, err
	}
	shortest, err := jsontext.AppendFormat(nil, []byte(value))
	if len(value) > limit {
		value = shortest
	}
	if len(value) > limit {
		return nil, fmt.Errorf("%w: it has %d bytes, and the limit is %d", errTooLarge, len(value), limit)
	}
	return value, err
}

// checkRawSize refuses a value that would be too large even without its spaces and escapes. It precedes all decoding,
// which takes many times the memory of a value.
func checkRawSize(value json.RawMessage) error {
	size := len(value)
	if size <= maxValueBytes {
		return nil
	}
	for _, space := range []byte(" \t\r\n") {
		size -= bytes.Count(value, []byte{space})
	}
	if size > maxValueBytes*len(`\u0000`) {
		return fmt.Errorf("%w: it has %d bytes, and the limit is %d", errTooLarge, len(value), maxValueBytes)
	}
	return nil
}

// checkNames applies the regions' rule for names in advance, because one invalid tag would fail the read of a whole set.
func checkNames(kind string, names ...string) error {
	for _, name := range names {
		if name == "" || len(name) > maxNameBytes || strings.ContainsFunc(name, unicode.IsControl) {
			return fmt.Errorf("the %s %.40q must have 1 to %d bytes and no control characters", kind, name, maxNameBytes)
		}
	}
	return nil
}
