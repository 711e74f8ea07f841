package importer

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/pangea-db/pangea/cli/importer/input"
)

// template is a text such as "account:{id}". A doubled brace stands for one brace.
type template []templatePart

// templatePart is a literal text or, if column is set, a name in braces and its folded form.
type templatePart struct{ literal, column string }

func parseTemplate(text string) (t template, err error) {
	for _, match := range regexp.MustCompile(`\{\{|\}\}|\{([^{}]+)\}|[{}]|[^{}]+`).FindAllStringSubmatch(text, -1) {
		part := templatePart{match[0], input.Fold(match[1])}
		switch part.literal {
		case "{", "}":
			return nil, fmt.Errorf("%q has an unmatched brace: write a column as {name}, and a brace as {{ or }}", text)
		case "{{", "}}":
			part.literal = part.literal[1:]
		}
		t = append(t, part)
	}
	return t, nil
}

func (t template) columns() (names []string) {
	for _, part := range t {
		if part.column != "" {
			names = append(names, part.column)
		}
	}
	return names
}

// onlyColumn returns the column's name if the template consists of one column, and otherwise "".
func (t template) onlyColumn() string {
	if len(t) != 1 {
		return ""
	}
	return t[0].column
}

// expand replaces the columns with their values, none of which may be empty.
func (t template) expand(values columnValues) (string, error) {
	var text strings.Builder
	for _, part := range t {
		if part.column != "" {
			if part.literal = textOf(values[part.column]); part.literal == "" {
				return "", fmt.Errorf("the column %q has no value", part.column)
			}
		}
		text.WriteString(part.literal)
	}
	return text.String(), nil
}
