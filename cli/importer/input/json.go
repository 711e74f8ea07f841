package input

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

const maxMembers = 1_000_000

var (
	// documentStart matches the beginning of an array of objects, or of an object that continues on a second line.
	documentStart = regexp.MustCompile(`^\s*(\[\s*[{\]]|\{([^\r\n]*[,{\[])?[ \t]*[\r\n]\s*")`)
	// linesStart matches empty text, or an object after any comments or code fences, which then become bad rows.
	linesStart = regexp.MustCompile(`^\s*($|((#|//|\x60{3}).*\n\s*)*\{)`)
)

func (s *source) nextJSONLine() (Row, error) {
	for s.unread != "" || s.err != io.EOF {
		row, err := s.takeLine(MaxJSONRow)
		if err != nil {
			return Row{}, err
		}
		if strings.TrimSpace(row.Raw) != "" {
			return withObject(row), nil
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

// EachMember calls visit for each member of an object or, with an empty name, for each element of an array. The values
// are parts of container, not copies. It stops at the first error. It allows duplicate names, because a search for
// them at every level takes many times the memory of container.
func EachMember(container json.RawMessage, visit func(name string, value json.RawMessage) error) error {
	d := jsontext.NewDecoder(bytes.NewBuffer(container), jsontext.AllowDuplicateNames(true))
	_, err := d.ReadToken()
	for count := 0; err == nil && d.PeekKind() != '}' && d.PeekKind() != ']'; count++ {
		if count == maxMembers {
			return fmt.Errorf("an object or array has more than the limit of %d members", maxMembers)
		}
		var name string
		if container[0] == '{' {
			token, err := d.ReadToken()
			if err != nil {
				return err
			}
			name = token.String()
		}
		var value []byte
		if value, err = d.ReadValue(); err == nil {
			end := int(d.InputOffset())
			err = visit(name, container[end-len(value):end:end])
		}
	}
	return err
}

// document reads JSON objects whose ends are found by their braces, because they share or span lines.
type document struct {
	*source
	notes      *Notes
	openArrays int
	envelope   string // the text before the array of rows, if that array is within an object
}

func (d *document) nextObject() (Row, error) {
	n, err := d.measure(func(text string) int { return len(text) - len(strings.TrimLeft(text, "[], \t\r\n")) }, MaxJSONRow)
	if err != nil {
		return Row{}, err
	}
	between := d.take(n)
	d.openArrays += strings.Count(between, "[") - strings.Count(between, "]")
	if d.envelope != "" && d.openArrays <= 0 {
		return Row{}, d.leaveEnvelope(between)
	}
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
