package input

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

var (
	// documentStart matches the beginning of an array of objects, or of an object that continues on a second line.
	documentStart = regexp.MustCompile(`^\s*(\[\s*[{\]]|\{([^\r\n]*[,{\[])?[ \t]*[\r\n]\s*")`)
	// linesStart matches empty text, or an object after any comments or code fences, which then become bad rows.
	linesStart = regexp.MustCompile(`^\s*($|((#|//|\x60{3}).*\n\s*)*\{)`)
)

func (s *source) nextJSONLine() (Row, error) {
	for s.unread != "" || s.err != io.EOF {
		row, err := s.takeLine(MaxJSONRow)
		if err != nil || strings.TrimSpace(row.Raw) != "" {
			return withObject(row), err
		}
	}
	return Row{}, io.EOF
}

// withObject sets the Object or the Err of a row from its text.
func withObject(row Row) Row {
	if row.Err == nil {
		row.Object, row.Err = JSON(strings.TrimRight(row.Raw, ", \t"))
	}
	if row.Err == nil && row.Object[0] != '{' {
		row.Object, row.Err = nil, errors.New("the row is not a JSON object")
	}
	return row
}

// JSON checks that text is one JSON value, and returns it without the spaces around it.
func JSON(text string) (json.RawMessage, error) {
	value := json.RawMessage(strings.TrimSpace(text))
	if !json.Valid(value) {
		return nil, fmt.Errorf("%.40q is not valid JSON: %w", text, json.Unmarshal(value, &struct{}{}))
	}
	return value, nil
}

// document reads JSON objects whose ends are found by their braces, because they share or span lines.
type document struct {
	*source
	openArrays int
}

func (d *document) nextObject() (Row, error) {
	n, err := d.measure(func(text string) int { return len(text) - len(strings.TrimLeft(text, "[], \t\r\n")) }, MaxJSONRow)
	if err != nil {
		return Row{}, err
	}
	between := d.take(n)
	d.openArrays += strings.Count(between, "[") - strings.Count(between, "]")
	switch n, err = d.measure(objectLength, MaxJSONRow); {
	case err != nil:
		return Row{}, err
	case d.unread == "" && d.openArrays == 0:
		return Row{}, io.EOF
	case n > MaxJSONRow:
		return Row{}, fmt.Errorf("line %d: the JSON object does not end within the limit of %d MiB", d.line, MaxJSONRow>>20)
	case n > len(d.unread) || d.unread[0] != '{':
		return Row{}, fmt.Errorf("line %d: expected a complete JSON object, but found %.40q; the input is truncated or malformed", d.line, d.unread)
	}
	return withObject(d.takeRow(n)), nil
}

// objectLength returns the length of the object that begins text, or more than len(text) if it does not end.
func objectLength(text string) int {
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case c == '{' && !quoted:
			depth++
		case c == '}' && !quoted:
			depth--
		}
		if depth == 0 {
			return i + 1
		}
	}
	return len(text) + 1
}
