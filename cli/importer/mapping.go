package importer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	jsonv2 "github.com/go-json-experiment/json"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/client"
)

// mapping turns rows into records.
type mapping struct {
	class               client.Class // empty if the rows are export lines
	key, value, expires template
	flagByColumn        map[string]string // "number", "bool", "json" or "ignore", by the folded name of the column
	keepNames           bool
	reader              *input.Reader
	folded              map[string]string // caches input.Fold
}

const maxCachedNames = 10_000

// roundedNumber matches what a spreadsheet makes of a number with more than 11 digits.
var roundedNumber = regexp.MustCompile(`^\d[.,]\d+E\+[1-9]\d$`)

func (m *mapping) fold(name string) string {
	folded, ok := m.folded[name]
	if !ok {
		if folded = input.Fold(name); len(m.folded) < maxCachedNames && len(name) <= maxNameBytes {
			m.folded[name] = folded
		}
	}
	return folded
}

// columns returns the columns that the flags name.
func (m *mapping) columns() []string {
	return append(slices.Concat(m.key, m.value, m.expires).columns(), slices.Sorted(maps.Keys(m.flagByColumn))...)
}

// notes returns the reader's notes, and one for each column of the flags that no JSON row had.
func (m *mapping) notes() []string {
	notes, seen := m.reader.Notes(), slices.Collect(maps.Values(m.folded))
	for _, column := range m.columns() {
		if m.reader.IsJSON() && 0 < len(seen) && len(seen) < maxCachedNames && !slices.Contains(seen, column) {
			notes = append(notes, fmt.Sprintf("No row has the member %q. Check its name in the flags.", column))
		}
	}
	return notes
}

// checkIdentifiers refuses a row of CSV in which a spreadsheet has rounded a part of the key, a tag or a claimant.
func (m *mapping) checkIdentifiers(values object) error {
	parts := m.key
	if m.class == client.ClassTags || m.class == client.ClassHandle {
		parts = slices.Concat(m.key, m.value)
	}
	for _, part := range parts {
		if text := textOf(values[part.column]); !m.reader.IsJSON() && roundedNumber.MatchString(text) {
			return fmt.Errorf("the column %q has %s, which a spreadsheet has rounded; save the column as text, with all digits", part.column, text)
		}
	}
	return nil
}

// fill sets the key, content and expiry of r from a row.
func (m *mapping) fill(r *record, row input.Row) error {
	fields, err := m.fieldsOf(row)
	if err != nil {
		return err
	}
	if r.Class = m.class; r.Class == "" {
		return r.fromExport(fields)
	}
	values := object{}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		column := m.fold(name)
		values[column] = fields[name]
		if fields[name], err = m.convert(m.flagByColumn[column], fields[name]); err != nil {
			return fmt.Errorf("the column %q: %w", name, err)
		}
		// In prefs a missing value stays, as null, so that it removes its field with --merge too.
		if m.flagByColumn[column] == "ignore" || fields[name] == nil && r.Class != client.ClassPrefs {
			delete(fields, name)
		}
	}
	if r.Key, err = m.key.expand(values); err != nil {
		return err
	}
	content, err := m.content(fields, values)
	if err != nil {
		return err
	}
	if err := cmp.Or(m.checkIdentifiers(values), checkNames("key", r.Key), r.setContent(content)); err != nil || m.expires == nil {
		return err
	}
	expiry, _ := m.expires.expand(values) // a row without a value never expires
	return r.setExpiry(expiry)
}

// fieldsOf returns the members of a JSON row, or the cells of a CSV row as strings. A missing cell is nil.
func (m *mapping) fieldsOf(row input.Row) (object, error) {
	fields := object{}
	if row.Err != nil {
		return nil, row.Err
	}
	if m.reader.IsJSON() {
		err := jsonv2.Unmarshal(row.Object, &fields)
		return fields, err
	}
	for i, name := range m.reader.Columns() {
		if first, _ := utf8.DecodeRuneInString(name); !m.keepNames && (unicode.IsUpper(first) || strings.Contains(name, " ")) {
			name = m.fold(name)
		}
		if !row.Cells[i].Missing {
			fields[name] = quote(row.Cells[i].Text)
		} else if name != "" {
			fields[name] = nil
		}
	}
	return fields, nil
}

// convert gives a string the type that a flag names; a blank one is then missing. Other values keep their type.
func (m *mapping) convert(flag string, value json.RawMessage) (json.RawMessage, error) {
	if flag == "" || flag == "ignore" || value == nil || value[0] != '"' {
		return value, nil
	}
	switch text := textOf(value); {
	case strings.TrimSpace(text) == "":
		return nil, nil
	case flag == "number":
		n, err := m.reader.Number(text)
		return json.RawMessage(n), err
	case flag == "bool":
		b, err := input.Bool(text)
		return fmt.Append(nil, b), err
	default:
		return input.JSON(text)
	}
}

// content returns the value of --value, or else an object of all fields.
func (m *mapping) content(fields, values object) (json.RawMessage, error) {
	if m.value == nil {
		return jsonv2.Marshal(fields, jsonv2.Deterministic(true))
	}
	column := m.value.onlyColumn()
	if column == "" {
		text, err := m.value.expand(values)
		return quote(text), err
	}
	value, err := m.convert(m.flagByColumn[column], values[column])
	if err == nil && isMissing(value) {
		err = fmt.Errorf("the column %q has no value", column)
	}
	return value, err
}
