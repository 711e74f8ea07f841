package importer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/client"
)

// mapping turns rows into records.
type mapping struct {
	class               client.Class // empty if the rows are export lines
	key, value, expires template
	flagByColumn        map[string]string // "number", "bool", "json", "array", "text" or "ignore", by the folded name of the column
	epoch               string            // the unit of expiries that are numbers
	keepNames           bool
	reader              *input.Reader
	folded              map[string]string // caches input.Fold
	numbers             map[string]*input.NumberColumn
	found               map[string]bool // for each column of the flags, whether a row has had it; empty before the first row
	lastSet             *record         // the most recent line of a set in an export
	cellFields          []cellField     // the fields of a CSV row, sorted by name
	values              columnValues    // the most recent result of valuesOf
}

// columnValues holds the values that a row has for the columns of the flags, by their folded names.
type columnValues map[string]json.RawMessage

const maxCachedNames = 10_000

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

// isUnused reports whether the values of a column of CSV have no effect on the records.
func (m *mapping) isUnused(column string) bool {
	column = m.fold(column)
	isField := m.value == nil && m.flagByColumn[column] != "ignore"
	return !isField && !slices.Contains(slices.Concat(m.key, m.value, m.expires).columns(), column)
}

// isAbsent reports whether there were rows, and none of them had column.
func (m *mapping) isAbsent(column string) bool { return len(m.found) > 0 && !m.found[column] }

// notes returns the notes on the input, including one for each column of the flags that no JSON row had.
func (m *mapping) notes() []string {
	for _, column := range m.columns() {
		if m.isAbsent(column) {
			m.reader.Notes().Add("absent "+column, "No row has the member %q. Check its name in the flags.", column)
		}
	}
	return m.reader.Notes().Sentences
}

// fill sets the key, content and expiry of r from a row.
func (m *mapping) fill(r *record, row input.Row) error {
	fields, err := m.fieldsOf(row)
	if err != nil {
		return err
	}
	if r.Class = m.class; r.Class == "" {
		return m.fillFromExport(r, fields)
	}
	values := m.valuesOf(fields)
	if r.Key, err = m.key.expand(values); err != nil {
		return err
	}
	if err := cmp.Or(m.checkIdentifiers(values), checkNames("key", r.Key)); err != nil {
		return err
	}
	if err := m.fillContent(r, fields, values); err != nil || m.expires == nil {
		return err
	}
	return m.fillExpiry(r, values)
}

// fillFromExport gives consecutive lines of a set the expiry of the first. In an export of release 0.4.0, each has the
// expiry that the set had when that line was read.
func (m *mapping) fillFromExport(r *record, line object) error {
	if line.get("frozen") != nil {
		m.reader.Notes().Add("frozen", "Frozen units of stock were not imported, first in line %d.", r.line)
	}
	if err := r.fromExport(line); err != nil || r.Class != client.ClassTags {
		return err
	}
	if m.lastSet != nil && m.lastSet.Key == r.Key {
		r.expires = m.lastSet.expires
	}
	m.lastSet = r
	return nil
}

// valuesOf returns the values of the columns that the flags name, which the next call overwrites. It updates m.found.
func (m *mapping) valuesOf(fields object) columnValues {
	values := m.values
	for column := range m.flagByColumn {
		value, ok := m.member(fields, column)
		values[column], m.found[column] = value, m.found[column] || ok
	}
	for _, part := range slices.Concat(m.expires, m.value, m.key) {
		if part.column == "" {
			continue
		}
		value, ok := m.nestedMember(fields, strings.Trim(part.literal, "{}"))
		values[part.column], m.found[part.column] = value, m.found[part.column] || ok
	}
	return values
}

// member returns the member with exactly this name, or else the last in sort order whose folded name is the same.
func (m *mapping) member(members object, name string) (json.RawMessage, bool) {
	if value, ok := members.lookup(name); ok {
		return value, true
	}
	folded := m.fold(name)
	for _, other := range slices.Backward(members) {
		if other.name != "" && m.fold(other.name) == folded {
			return other.value, true
		}
	}
	return nil, false
}

// nestedMember is like member, and also follows a path such as address.city.
func (m *mapping) nestedMember(members object, path string) (json.RawMessage, bool) {
	name, rest, isPath := strings.Cut(path, ".")
	if value, ok := m.member(members, path); ok || !isPath {
		return value, ok
	}
	parent, ok := m.member(members, name)
	if strings.HasPrefix(rest, "$") && !isContainer(parent) { // The reader has removed the annotation of {_id.$oid}.
		return parent, ok
	}
	members, _ = objectOf(parent) // Other values have no members.
	return m.nestedMember(members, rest)
}

// content returns the value of --value, or else an object of all fields.
func (m *mapping) content(fields object, values columnValues) (json.RawMessage, error) {
	if m.value == nil {
		return fields.normalize()
	}
	column := m.value.onlyColumn()
	if column == "" {
		text, err := m.value.expand(values)
		return input.Quote(text), err
	}
	value, err := m.convert(column, values[column])
	if err == nil && isMissing(value) {
		err = fmt.Errorf("the column %q has no value", column)
	}
	return value, err
}
