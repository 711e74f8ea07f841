package index

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json/jsontext"
	"strconv"
	"strings"
)

// Entry is the place of a record, or of one tag of a set, in an index. The zero Entry means that there is none.
type Entry struct {
	SortKey  string // the encoded values, keySeparator, and Key
	Key, Tag string
}

// keySeparator occurs in no key, so the key can be found from the end of a sort key.
const keySeparator = "\x00"

// Parked returns the form in which e is stored while its record has expired but cannot be deleted. Parked entries lie
// beyond the range of every query, and are ordered by key, so they can be moved back without reading the record.
func (e Entry) Parked() Entry {
	e.SortKey = ParkedPrefix(e.Key) + e.SortKey
	return e
}

// ParkedPrefix returns the prefix of the sort keys of a record's parked entries.
func ParkedPrefix(key string) string { return afterAll + key + keySeparator }

// EntryOf returns the entry of a record. valueOf returns the JSON value of d.Fields[i].Name, or "" if the record lacks it.
func (d Definition) EntryOf(key string, valueOf func(i int) string) Entry {
	encoded, ok := make([]byte, 0, 128), false
	for i, field := range d.Fields {
		if encoded, ok = field.appendValue(encoded, field.valueIn(valueOf(i))); !ok {
			return Entry{}
		}
	}
	return Entry{SortKey: string(encoded) + keySeparator + key, Key: key}
}

// appendValue appends the encoding of a JSON value. ok is false if that does not have the type of f.
func (f Field) appendValue(b []byte, value string) (_ []byte, ok bool) {
	switch {
	case f.Numeric:
		return appendNumber(b, value)
	case f.Boolean:
		return appendBool(b, value)
	case !strings.HasPrefix(value, `"`):
		return b, false
	}
	text, _ := jsontext.AppendUnquote(nil, value) // An unpaired surrogate becomes U+FFFD.
	return appendText(b, string(text)), true
}

// ProfileEntry returns the entry of a profile with the given JSON value.
func (d Definition) ProfileEntry(key, value string) Entry {
	members := d.profileMembers(value)
	return d.EntryOf(key, func(i int) string { return members[i] })
}

// profileMembers returns the top-level member of a profile for each field. Of members with one name, the last counts.
func (d Definition) profileMembers(profile string) (members [MaxFields]string) {
	if profile == "" || !d.HasPointers() && !strings.HasPrefix(strings.TrimSpace(profile), "{") {
		return members
	}
	forEachChild(profile, func(name string, value jsontext.Value) {
		for i, field := range d.Fields {
			if field.Name == name {
				members[i] = string(value)
			}
		}
	})
	return members
}

// TagEntry returns the entry of one tag of a set.
func TagEntry(key, tag string) Entry {
	return Entry{SortKey: string(appendText(nil, tag)) + keySeparator + key, Key: key, Tag: tag}
}

// afterAll is greater than the first byte of any encoded value, because UTF-8 has no byte above 0xf4.
const afterAll = "\xff"

// appendText appends an encoding of the UTF-8 text that keeps its order, and is the prefix of no other encoding. Each
// byte is incremented, which frees 0 as the terminator. A hash stands for the part beyond MaxValueBytes.
func appendText(b []byte, text string) []byte {
	for i := range min(len(text), MaxValueBytes) {
		b = append(b, text[i]+1)
	}
	if len(text) <= MaxValueBytes {
		return append(b, 0)
	}
	hash := sha256.Sum256([]byte(text))
	return append(append(b, 1), hash[:16]...)
}

// appendBool is like appendText for "false" and "true", in that order. ok is false for any other text.
func appendBool(b []byte, text string) (_ []byte, ok bool) {
	switch text {
	case "false":
		return append(b, 1), true
	case "true":
		return append(b, 2), true
	}
	return b, false
}

// maxExponent is the largest decimal exponent with which an indexed number may be written.
const maxExponent = 999_999_999

// appendNumber is like appendText for a decimal number, which it does not round. All spellings of a number have the same
// encoding: a sign, the position of the decimal point, and the significant digits. ok is false if text is no number.
func appendNumber(b []byte, text string) (_ []byte, ok bool) {
	const zero, positive = 0x80, 0xc0
	text, negative := strings.CutPrefix(text, "-")
	exponent := 0
	if e := strings.IndexAny(text, "eE"); e >= 0 {
		n, err := strconv.Atoi(text[e+1:])
		if err != nil || n > maxExponent || n < -maxExponent {
			return b, false
		}
		text, exponent = text[:e], n
	}
	whole, fraction, _ := strings.Cut(text, ".")
	digits := whole + fraction
	if digits == "" || strings.Trim(digits, "0123456789") != "" {
		return b, false
	}
	if digits = strings.TrimLeft(digits, "0"); digits == "" {
		return append(b, zero), true
	}
	start := len(b)
	b = binary.BigEndian.AppendUint32(append(b, positive), uint32(exponent+len(digits)-len(fraction))+1<<31)
	b = appendText(b, strings.TrimRight(digits, "0"))
	for i := start; negative && i < len(b); i++ {
		b[i] = ^b[i] // Larger magnitudes come first.
	}
	return b, true
}
