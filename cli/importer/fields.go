package importer

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/client"
)

// cellField is the name of a field, and the index of its cell in a row of CSV.
type cellField struct {
	name string
	cell int
}

// nameCells sets m.cellFields from the header.
func (m *mapping) nameCells() {
	for i, column := range m.reader.Columns() {
		m.cellFields = append(m.cellFields, cellField{m.fieldName(column), i})
	}
	slices.SortFunc(m.cellFields, func(a, b cellField) int { return strings.Compare(a.name, b.name) })
}

// fieldName returns the name of the field for a column of CSV.
func (m *mapping) fieldName(column string) string {
	if first, _ := utf8.DecodeRuneInString(column); !m.keepNames && (unicode.IsUpper(first) || strings.Contains(column, " ")) {
		return m.fold(column)
	}
	return column
}

// fieldsOf returns the members of a JSON row, or the cells of a CSV row as strings. A missing cell is nil.
func (m *mapping) fieldsOf(row input.Row) (object, error) {
	if row.Err != nil {
		return nil, row.Err
	}
	if m.reader.IsJSON() {
		return objectOf(row.Object)
	}
	fields, texts := make(object, 0, len(row.Cells)), make([]byte, 0, len(row.Raw)+len(`""`)*len(row.Cells))
	for _, f := range m.cellFields {
		if cell, start := row.Cells[f.cell], len(texts); !cell.Missing {
			texts = input.AppendQuote(texts, cell.Text)
			fields = append(fields, member{f.name, slices.Clip(texts[start:])})
		} else if f.name != "" {
			fields = append(fields, member{name: f.name})
		}
	}
	return fields, nil
}

// convertFields converts each field in place, and returns those that are stored.
func (m *mapping) convertFields(fields object) (object, error) {
	stored := fields[:0]
	for _, f := range fields {
		column := m.fold(f.name)
		value, err := m.convert(column, f.value)
		if err != nil {
			return nil, fmt.Errorf("the column %q: %w", f.name, err)
		}
		// In prefs a missing value stays, as null, so that it removes its field with --merge too.
		if m.flagByColumn[column] == "ignore" || value == nil && m.class != client.ClassPrefs {
			continue
		}
		if err := checkRawSize(value); err != nil && m.value == nil {
			return nil, fmt.Errorf("the column %q: %w", f.name, err)
		}
		stored = append(stored, member{f.name, value})
	}
	return stored, nil
}

// fillContent sets the content of r from the fields of its row.
func (m *mapping) fillContent(r *record, fields object, values columnValues) error {
	fields, err := m.convertFields(fields)
	if err != nil {
		return err
	}
	if m.value == nil && r.Class == client.ClassPrefs && fields.isPlain() {
		r.fields = fields
		return r.fitFields()
	}
	content, err := m.content(fields, values)
	if err != nil {
		return err
	}
	return r.setContent(content)
}
