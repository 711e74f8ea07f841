package importer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/api"
)

const (
	classNames   = "profile, prefs, counter, tags, handle, text or stock"
	maxNameBytes = 256
)

// object is a JSON object whose members keep their exact text.
type object = map[string]json.RawMessage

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

// errExpired marks a row that is skipped, because writing it would delete the record.
var errExpired = errors.New("the expiry has passed")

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

func (r *record) hasExpired() bool {
	return r.expires != nil && !r.expires.IsZero() && r.expires.Before(time.Now())
}

func canExpire(class client.Class) bool {
	return class != client.ClassHandle && class != client.ClassStock
}

// fromExport fills r from a line of `pangea export`.
func (r *record) fromExport(line object) error {
	r.Class, r.Key = client.Class(textOf(line["class"])), textOf(line["key"])
	member := contentMember(r.Class)
	if member == "" {
		return fmt.Errorf(`"class" must be %s; a file that is not an export needs --class and --key`, classNames)
	}
	if line[member] == nil {
		return fmt.Errorf("the member %q is missing", member)
	}
	return cmp.Or(checkNames("key", r.Key), r.setContent(line[member]), r.setExpiry(textOf(line["expires"])))
}

// setContent decodes and validates the content for the record's class.
func (r *record) setContent(value json.RawMessage) error {
	switch r.Class {
	case client.ClassProfile:
		r.value = value
	case client.ClassPrefs:
		if json.Unmarshal(value, &r.fields) != nil || r.fields == nil {
			return fmt.Errorf("prefs must be a JSON object, not %.40s", value)
		}
		return checkNames("field name", slices.Sorted(maps.Keys(r.fields))...)
	case client.ClassTags:
		var tags []json.RawMessage
		if value[0] != '[' || json.Unmarshal(value, &tags) != nil {
			tags = []json.RawMessage{value}
		}
		for _, tag := range tags {
			r.tags = append(r.tags, textOf(tag))
		}
		return checkNames("tag", r.tags...)
	case client.ClassText:
		r.text = textOf(value)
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

// setExpiry parses an expiry. It refuses durations, which would give another result in each run.
func (r *record) setExpiry(text string) error {
	if text = strings.TrimSpace(text); text == "" || strings.EqualFold(text, "never") || text == "infinity" {
		r.expires = &time.Time{}
		return nil
	}
	at, ok := api.ParseTime(text)
	switch {
	case !canExpire(r.Class):
		return fmt.Errorf("a %s cannot expire", r.Class)
	case !ok || at.Unix() < 0:
		return fmt.Errorf("the expiry %.40q must be a time from 1970 on with its zone, such as 2030-01-01T00:00:00Z", text)
	}
	r.expires = new(at.UTC().Truncate(time.Millisecond))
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
