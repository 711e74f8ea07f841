package importer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"maps"
	"slices"
	"strconv"
	"strings"
)

func isMissing(value json.RawMessage) bool { return value == nil || string(value) == "null" }

// textOf returns the content of a JSON string, "" for null, and the literal text of any other value.
func textOf(value json.RawMessage) string {
	if isMissing(value) {
		return ""
	}
	if value[0] == '"' {
		value, _ = jsontext.AppendUnquote(nil, value) // the row has been validated
	}
	return string(value)
}

func isContainer(value json.RawMessage) bool {
	return value != nil && (value[0] == '{' || value[0] == '[')
}

// isPlain reports whether a valid value has no members and no escapes, so that formatting can neither change nor refuse it.
func isPlain(value json.RawMessage) bool {
	return !isContainer(value) && bytes.IndexByte(value, '\\') < 0
}

// equalJSON reports whether two values are equal apart from member order, escapes and the notation of numbers.
func equalJSON(a, b json.RawMessage) bool {
	if isMissing(a) || isMissing(b) {
		return isMissing(a) == isMissing(b)
	}
	return bytes.Equal(a, b) || equalDecoded(decode(a), decode(b))
}

func decode(value json.RawMessage) (decoded any) {
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber()
	_ = d.Decode(&decoded) // the value has been validated
	return decoded
}

func equalDecoded(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		return ok && maps.EqualFunc(a, b, equalDecoded)
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, equalDecoded)
	case json.Number:
		b, ok := b.(json.Number)
		return ok && parseDecimal(string(a)) == parseDecimal(string(b))
	}
	return a == b
}

// decimal is the exact number digits × 10^exponent. The digits may have a sign, and have no leading or trailing zeros.
type decimal struct {
	digits   string
	exponent int
}

// parseDecimal normalizes a JSON number. A number whose exponent exceeds 32 bits keeps its text.
func parseDecimal(number string) decimal {
	mantissa, power, _ := strings.Cut(strings.ToLower(number), "e")
	exponent, err := strconv.ParseInt(cmp.Or(power, "0"), 10, 32)
	if err != nil {
		return decimal{digits: number}
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	padded := strings.TrimLeft(whole+fraction, "-0")
	digits := strings.TrimRight(padded, "0")
	if digits == "" {
		return decimal{digits: "0"}
	}
	d := decimal{digits, int(exponent) - len(fraction) + len(padded) - len(digits)}
	if number[0] == '-' {
		d.digits = "-" + digits
	}
	return d
}

// wholeNumber parses an integer in any notation of JSON, such as 1200, 1200.0 or 1.2e3.
func wholeNumber(number string) (int64, bool) {
	d := parseDecimal(number)
	if !json.Valid([]byte(number)) || d.exponent < 0 || d.exponent > 18 {
		return 0, false
	}
	n, err := strconv.ParseInt(d.digits+strings.Repeat("0", d.exponent), 10, 64)
	return n, err == nil
}
