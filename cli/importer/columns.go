package importer

import (
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/client"
)

var (
	// arrayText matches a cell that looks like an array of Postgres, JSON or Python.
	arrayText = regexp.MustCompile(`(?s)^\s*((\[-?\d+:-?\d+\]=)?\{.*\}|\[\s*(["'\d\[{-].*)?\])\s*$`)
	// bracketedWord matches an array of one element that could also be text.
	bracketedWord = regexp.MustCompile(`^\s*[\[{][^,"']+[\]}]\s*$`)
	// windowsGUID matches an id in braces. In an array, Postgres writes a UUID in lower case.
	windowsGUID = regexp.MustCompile(`^\{[\dA-F]{8}(-[\dA-F]{4}){3}-[\dA-F]{12}\}$`)
)

// decideColumns decides from a sample of rows which decimal mark each column of numbers has, and whether a column of
// tags has arrays.
func (m *mapping) decideColumns(sample []input.Row) error {
	texts := map[string][]string{}
	for _, row := range sample {
		if fields, err := m.fieldsOf(row); err == nil {
			for column, value := range m.valuesOf(fields) {
				if len(value) > len(`""`) && value[0] == '"' {
					texts[column] = append(texts[column], textOf(value))
				}
			}
		}
	}
	for _, column := range m.columns() {
		if m.flagByColumn[column] != "number" {
			continue
		}
		m.numbers[column] = m.reader.NumberColumn(column)
		for _, text := range texts[column] {
			if err := m.numbers[column].Observe(text); err != nil {
				return fmt.Errorf("the column %q: %w", column, err)
			}
		}
	}
	m.noteRenamedColumns()
	return m.decideTags(m.tagColumn(), texts[m.tagColumn()])
}

// tagColumn returns the column whose values are tags or arrays of tags, or "" if there is none.
func (m *mapping) tagColumn() string {
	if m.class != client.ClassTags {
		return ""
	}
	return m.value.onlyColumn()
}

// decideTags reads column as arrays if all its texts look like arrays, and no flag names it.
func (m *mapping) decideTags(column string, texts []string) error {
	allMatch := func(form *regexp.Regexp) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return !form.MatchString(text) })
	}
	switch {
	case m.flagByColumn[column] != "", !allMatch(arrayText), !slices.ContainsFunc(texts, isArray):
	case allMatch(bracketedWord):
		return fmt.Errorf("%.40q may be one tag or an array of tags; add --text %s or --array %[2]s", texts[0], column)
	default:
		m.flagByColumn[column] = "array"
		m.reader.Notes().Add("array "+column, "The column %q was read as arrays of tags. If each value is one tag, add --text %[1]s.", column)
	}
	return nil
}

// isArray reports whether text is a valid array, or a list of Python, which is refused later.
func isArray(text string) bool {
	_, err := input.Array(text)
	return err == nil && !windowsGUID.MatchString(text) || strings.HasPrefix(text, "['")
}

func (m *mapping) noteRenamedColumns() {
	var columns, fields []string
	for _, column := range m.reader.Columns() {
		if field := m.fieldName(column); field != column && m.flagByColumn[field] != "ignore" {
			columns, fields = append(columns, column), append(fields, field)
		}
	}
	if columns != nil && m.value == nil {
		m.reader.Notes().Add("names", "The columns %s became the fields %s. To keep their names, add --keep-names.", firstNames(columns), firstNames(fields))
	}
}

// convert gives a value the type of its column, if it has one. A blank text is then missing.
func (m *mapping) convert(column string, value json.RawMessage) (json.RawMessage, error) {
	flag, kind := m.flagByColumn[column], jsontext.Value(value).Kind()
	if flag == "" && kind == '"' {
		m.noteArrayText(column, value)
	}
	if flag == "" || flag == "ignore" || isMissing(value) || flag == "json" && kind != '"' || flag == "number" && kind == '0' {
		return value, nil
	}
	switch text := textOf(value); {
	case flag == "text":
		return input.Quote(text), nil
	case strings.TrimSpace(text) == "":
		return nil, nil
	case flag == "number":
		n, err := m.numbers[column].Parse(text)
		return json.RawMessage(n), err
	case flag == "bool":
		b, err := input.Bool(text)
		return fmt.Append(nil, b), err
	case flag == "array", column == m.tagColumn() && text[0] == '{':
		return input.Array(text)
	default:
		return input.JSON(text)
	}
}

// noteArrayText adds a note if the JSON string value is stored as text, although it looks like an array or object.
func (m *mapping) noteArrayText(column string, value json.RawMessage) {
	isStored := m.value == nil || column == m.value.onlyColumn() && m.class != client.ClassText
	if (value[1] == '{' || value[1] == '[') && isStored && !m.reader.Notes().Has("array "+column) && arrayText.MatchString(textOf(value)) {
		m.reader.Notes().Add("array "+column, "The column %.40q was read as text, such as %.40q. For arrays add --array, and for JSON --json.", column, textOf(value))
	}
}
