package importer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/client"
)

// change is what makes a stored record equal to its row.
type change struct {
	content, expiry string      // descriptions of the differences; empty if there is none
	patch           object      // the fields of prefs to set or, if null, to remove
	tags            []string    // the tags to add
	edit            client.Edit // the edit of a text
}

func (im *importer) compare(r *record, stored storedRecords) (c change) {
	item := stored.items[r.Ref]
	switch r.Class {
	case client.ClassProfile:
		if !equalJSON(item.Value, r.value) {
			c.content = describe("value", string(item.Value), string(r.value))
		}
	case client.ClassPrefs:
		if c.patch = prefsPatch(item.Value, r.fields, im.merge); len(c.patch) > 0 && item.Err == nil {
			c.content = "fields differ: " + firstNames(c.patch.names())
		}
	case client.ClassTags:
		if len(r.tags) == 0 && item.Size == 0 { // an empty set is absent, and so has no expiry
			return c
		}
		c.tags = slices.DeleteFunc(slices.Clone(r.tags), func(tag string) bool { return stored.tags[setMember{r.Key, tag}] })
		if len(c.tags) > 0 {
			c.content = "tags are missing: " + firstNames(c.tags)
		}
	case client.ClassText:
		if item.Text != r.text {
			c.edit = textEdit([]rune(item.Text), []rune(r.text), item.Version)
			c.content = fmt.Sprintf("the text differs from character %d on", c.edit.At+1)
		} else if r.text == "" { // the same holds for an empty text
			return c
		}
	case client.ClassHandle:
		c.content = describe("claimant", item.Claimant, r.text)
	default:
		c.content = describe(string(r.Class), cmp.Or(string(item.Value), strconv.FormatInt(item.Left, 10)), strconv.FormatInt(r.count, 10))
	}
	if item.Err != nil {
		c.content = "the record is absent"
	}
	if r.expires != nil {
		c.expiry = describe("expiry", formatExpiry(item.Expires), formatExpiry(*r.expires))
	}
	return c
}

// expiredResult skips an expired row, or refuses it if the stored record would outlive it.
func expiredResult(r *record, stored *client.Item) error {
	exists := stored.Size > 0 || stored.Text != "" || stored.Value != nil && (r.Class != client.ClassCounter || string(stored.Value) != "0")
	if exists && !stored.Expires.Equal(*r.expires) {
		return fmt.Errorf("%w, but the %s %q still exists: remove it with pangea delete", errExpired, r.Class, r.Key)
	}
	return errExpired
}

// describe returns "" if stored equals wanted, and otherwise a sentence that shows both.
func describe(what, stored, wanted string) string {
	if stored == wanted {
		return ""
	}
	return fmt.Sprintf("the %s is %.100s, and the input has %.100s", what, stored, wanted)
}

func firstNames(names []string) string {
	const shown = 10
	if len(names) > shown {
		return fmt.Sprintf("%q and %d more", names[:shown], len(names)-shown)
	}
	return fmt.Sprintf("%q", names)
}

func formatExpiry(at time.Time) string {
	if at.IsZero() {
		return "never"
	}
	return at.UTC().Format(time.RFC3339Nano)
}

// prefsPatch returns the patch that turns stored into wanted. With merge it keeps fields that wanted does not name.
func prefsPatch(stored json.RawMessage, wanted object, merge bool) object {
	switch present := wanted.withoutNulls(); {
	case stored == nil:
		return present
	case bytes.Equal(stored, present.encode()):
		return nil
	}
	fields, _ := objectOf(stored) // the region has validated the record
	patch := slices.DeleteFunc(slices.Clone(wanted), func(f member) bool { return equalJSON(fields.get(f.name), f.value) })
	for _, f := range fields {
		if _, named := wanted.lookup(f.name); !named && !merge {
			patch = append(patch, member{name: f.name})
		}
	}
	patch.sort()
	return patch
}

// textEdit returns an edit that replaces what lies between the common beginning and the common end of two texts.
func textEdit(stored, wanted []rune, version string) client.Edit {
	at := 0
	for at < min(len(stored), len(wanted)) && stored[at] == wanted[at] {
		at++
	}
	for at < min(len(stored), len(wanted)) && stored[len(stored)-1] == wanted[len(wanted)-1] {
		stored, wanted = stored[:len(stored)-1], wanted[:len(wanted)-1]
	}
	return client.Edit{At: at, Delete: len(stored) - at, Insert: string(wanted[at:]), Seen: version}
}

// size returns the number of records, tags and fields that differ.
func (c change) size() int {
	if c.content == "" && c.expiry == "" {
		return 0
	}
	return 1 + len(c.tags) + len(c.patch)
}
