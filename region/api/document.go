package api

import (
	"bytes"
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
)

const (
	maxNameBytes = 256 // size limit of a key, tag, field name or claimant
	maxJSONDepth = 64  // nesting limit of JSON arrays and objects
)

// isValidName reports whether s is 1 to maxNameBytes of UTF-8 without control characters.
func isValidName(s string) bool {
	return s != "" && len(s) <= maxNameBytes && utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}

// checkKey refuses keys that could not be stored, shown or put into a URL.
func checkKey(key string) error {
	if !isValidName(key) {
		return problemBadKey.withDetail("Use a key of 1 to %d bytes of UTF-8 without control characters.", maxNameBytes)
	}
	if key == "." || key == ".." {
		return problemBadKey.withDetail("Use a key other than . and .., which URLs cannot carry.")
	}
	return nil
}

// compactJSON validates src as a single JSON value without duplicate members or invalid UTF-8, and appends it to dst
// without white space. Numbers, escapes and the order of members are preserved.
func compactJSON(dst, src []byte) ([]byte, error) { return compactNestedJSON(dst, src, 0) }

// compactNestedJSON is like compactJSON, but does not count the given number of outer levels toward the nesting limit.
func compactNestedJSON(dst, src []byte, outerLevels int) ([]byte, error) {
	if len(bytes.TrimSpace(src)) == 0 {
		return dst, problemMalformed.withDetail("Send a JSON body.")
	}
	doc, err := jsontext.AppendFormat(dst, src, jsontext.PreserveRawStrings(true))
	if err != nil {
		return dst, problemMalformed.withDetail("Send one valid JSON text: %.200v.", err)
	}
	if _, depth := measureJSONValue(doc[len(dst):]); depth-outerLevels > maxJSONDepth {
		return dst, problemMalformed.withDetail("Nest arrays and objects at most %d deep.", maxJSONDepth)
	}
	return doc, nil
}

// objectMembers iterates over the members of a valid, compact JSON object. The names keep their quotes and escapes.
func objectMembers(object []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		rest := object[1:]
		for len(rest) > 1 { // Stop when at most the closing brace is left.
			n, _ := measureJSONValue(rest)
			name := rest[:n]
			rest = rest[n+1:]
			n, _ = measureJSONValue(rest)
			if !yield(name, rest[:n]) {
				return
			}
			rest = rest[n+1:]
		}
	}
}

// measureJSONValue returns the length and nesting depth of the first JSON value in b, which must be valid and compact.
func measureJSONValue(b []byte) (length, maxDepth int) {
	level, quoted := 0, false
	for i := 0; i < len(b); i++ {
		switch ch := b[i]; {
		case quoted:
			if ch == '\\' {
				i++
			} else if ch == '"' {
				quoted = false
			}
		case ch == '"':
			quoted = true
		case ch == '{' || ch == '[':
			level++
			maxDepth = max(maxDepth, level)
		case level == 0:
			if ch == ',' || ch == ':' || ch == '}' || ch == ']' {
				return i, maxDepth
			}
		case ch == '}' || ch == ']':
			level--
		}
	}
	return len(b), maxDepth
}

// unquoteName decodes a raw JSON string, and reports whether it is a valid name.
func unquoteName(raw []byte) (string, bool) {
	if len(raw) < 2 || raw[0] != '"' {
		return "", false
	}
	s := string(raw[1 : len(raw)-1])
	if bytes.IndexByte(raw, '\\') >= 0 {
		b, err := jsontext.AppendUnquote(nil, raw)
		if err != nil {
			return "", false
		}
		s = string(b)
	}
	return s, isValidName(s)
}

// unquote decodes a JSON string of any length. It returns "" for other JSON values.
func unquote(raw []byte) string {
	text, _ := jsontext.AppendUnquote(nil, raw)
	return string(text)
}
