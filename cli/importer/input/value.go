package input

import (
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"regexp"
	"strings"
)

var (
	// postgresArray captures the content of an array, which its bounds may precede.
	postgresArray = regexp.MustCompile(`(?s)^(?:\[-?\d+:-?\d+\]=)?\{\s*(.*)\}$`)
	// postgresElement captures an element with quotes or one without, and the comma after it.
	postgresElement = regexp.MustCompile(`(?s)^\s*(?:"((?:[^"\\]|\\.)*)"|([^\s"\\{},](?:[^"\\{},]*[^\s"\\{},])?))\s*(,|$)`)
	backslashEscape = regexp.MustCompile(`(?s)\\(.)`)
)

// Array converts a JSON array, or a one-dimensional array of Postgres, whose elements become strings and nulls.
func Array(text string) (json.RawMessage, error) {
	match := postgresArray.FindStringSubmatch(strings.TrimSpace(text))
	if match == nil {
		if value, err := JSON(text); err == nil && value[0] == '[' {
			return value, nil
		}
		return nil, notAnArray(text)
	}
	out := []byte{'['}
	for rest, comma := match[1], ""; rest != "" || comma != ""; rest, comma = rest[len(match[0]):], match[3] {
		if match = postgresElement.FindStringSubmatch(rest); match == nil {
			return nil, notAnArray(text)
		}
		element := Quote(backslashEscape.ReplaceAllString(match[1], "$1") + match[2])
		if strings.EqualFold(match[2], "null") {
			element = json.RawMessage("null")
		}
		out = append(append(out, comma...), element...)
	}
	return append(out, ']'), nil
}

func notAnArray(text string) error {
	return fmt.Errorf(`%.40q is not an array such as {a,b} or ["a","b"]; export it as JSON, in Postgres with to_json`, text)
}

// Bool converts the spellings of true and false that Postgres and spreadsheets use, in any letter case.
func Bool(text string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return false, fmt.Errorf("%.40q is not a boolean; use true or false, t or f, yes or no, or 1 or 0", text)
}

// Quote converts text to a JSON string.
func Quote(text string) json.RawMessage { return AppendQuote(nil, text) }

// AppendQuote appends text to dst as a JSON string.
func AppendQuote(dst []byte, text string) []byte {
	dst, _ = jsontext.AppendQuote(dst, text) // A Reader yields only UTF-8.
	return dst
}
