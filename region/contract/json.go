package contract

import (
	"bytes"
	"encoding/json/jsontext"
	"iter"
	"math"
	"slices"
	"strconv"
)

// compactJSON validates src as a single JSON value without duplicate members or invalid UTF-8, and returns it in scratch
// without white space. Numbers, escapes and the order of members are preserved. The given number of outer levels does not
// count toward the nesting limit.
func compactJSON(scratch *[]byte, src []byte, outerLevels int) (doc []byte, err error) {
	if isBlank(src) {
		return nil, Malformed.WithDetail("Send a JSON body.")
	}
	if *scratch, err = jsontext.AppendFormat((*scratch)[:0], src, jsontext.PreserveRawStrings(true)); err != nil {
		return nil, Malformed.WithDetail("Send one valid JSON text: %.200v.", err)
	}
	if _, depth := measureJSONValue(*scratch); depth-outerLevels > maxJSONDepth {
		return nil, Malformed.WithDetail("Nest arrays and objects at most %d deep.", maxJSONDepth)
	}
	return *scratch, nil
}

func isBlank(text []byte) bool { return len(bytes.TrimSpace(text)) == 0 }

// object holds the raw JSON values of an object's members, in the order of the names passed to parseObject. An absent
// member is nil.
type object [len(lineMembers)][]byte

// parseObject returns the values of the named members of doc. It fails if doc is not an object or has any other member.
func parseObject(doc []byte, names ...string) (found object, err error) {
	if doc[0] != '{' {
		return found, Unprocessable.WithDetail("Send a JSON object.")
	}
	for raw, value := range objectMembers(doc) {
		at := slices.Index(names, string(unquote(raw)))
		if at < 0 {
			return object{}, Unprocessable.WithDetail("Leave out the member %.64s: it has no meaning here.", raw)
		}
		found[at] = value
	}
	return found, nil
}

// parseBodyObject is like parseObject, but validates body first.
func parseBodyObject(scratch *[]byte, body []byte, names ...string) (object, error) {
	doc, err := compactJSON(scratch, body, 0)
	if err != nil {
		return object{}, err
	}
	return parseObject(doc, names...)
}

// objectMembers iterates over the members of a JSON object, which begins at doc[0]. The names keep their quotes and
// escapes. It does not validate doc, and yields arbitrary parts of an invalid one.
func objectMembers(doc []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		for rest := doc[1:]; len(rest) > 0; {
			var name, value []byte
			name, rest = cutJSONValue(rest)
			if value, rest = cutJSONValue(rest); len(value) == 0 || !yield(name, value) {
				return
			}
		}
	}
}

// cutJSONValue returns the first JSON value in b, and what follows the delimiter after it.
func cutJSONValue(b []byte) (value, rest []byte) {
	n, _ := measureJSONValue(b)
	return bytes.TrimSpace(b[:n]), b[min(n+1, len(b)):]
}

// measureJSONValue returns the length and nesting depth of the first JSON value in b, with the white space around it.
func measureJSONValue(b []byte) (length, maxDepth int) {
	level := 0
	for i := 0; i < len(b); i++ {
		switch ch := b[i]; {
		case ch == '"':
			i = closingQuote(b, i)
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

// closingQuote returns the index of the quote that ends the JSON string at b[open], or len(b) if there is none.
func closingQuote(b []byte, open int) int {
	for i := open + 1; ; i++ {
		n := bytes.IndexByte(b[i:], '"')
		if n < 0 {
			return len(b)
		}
		i += n
		backslashes := 0
		for b[i-1-backslashes] == '\\' {
			backslashes++
		}
		if backslashes%2 == 0 {
			return i
		}
	}
}

// unquoteName decodes a raw JSON string, and reports whether it is a valid name.
func unquoteName(raw []byte) (string, bool) {
	s := string(unquote(raw))
	return s, IsValidName(s)
}

// unquote decodes a JSON string, without a copy unless it has escapes. The result is empty for other JSON values.
func unquote(raw []byte) []byte {
	if len(raw) >= 2 && raw[0] == '"' && bytes.IndexByte(raw, '\\') < 0 {
		return raw[1 : len(raw)-1]
	}
	text, _ := jsontext.AppendUnquote(nil, raw)
	return text
}

// isPresentAndNotNull reports whether an optional JSON member is present and not null.
func isPresentAndNotNull(raw []byte) bool { return raw != nil && string(raw) != "null" }

// parseName decodes a JSON string and checks it with IsValidName. member labels the string in the error message.
func parseName(member string, raw []byte) (string, error) {
	s, ok := unquoteName(raw)
	if !ok {
		return "", Unprocessable.WithDetail("Send %q as a string of 1 to %d bytes of UTF-8 without control characters.", member, MaxNameBytes)
	}
	return s, nil
}

func parseInteger(raw []byte) (n int64, ok bool) {
	n, err := strconv.ParseInt(string(raw), 10, 64)
	if f, e := strconv.ParseFloat(string(raw), 64); err != nil && e == nil && f == math.Trunc(f) && math.Abs(f) < 1<<53 {
		n, err = int64(f), nil // Many JSON encoders write 2 as 2.0.
	}
	return n, err == nil
}
