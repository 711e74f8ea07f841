package region

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"
)

// isNewerRune reports whether Unicode 15.0 lacks r. Stored keys and digests treat such a character as unassigned, so
// that they do not depend on the tables of the Go release that built the region.
func isNewerRune(r rune) bool {
	return r >= utf8.RuneSelf && !unicode.Is(rangetable.Assigned("15.0.0"), r)
}

// normalize returns s in a normalization form of Unicode 15.0, which leaves the characters of later versions unchanged.
func normalize(form norm.Form, s string) string {
	var normalized []byte
	start := 0
	for i, r := range s {
		if isNewerRune(r) {
			normalized = append(normalized, form.String(s[start:i])...)
			normalized = utf8.AppendRune(normalized, r)
			start = i + utf8.RuneLen(r)
		}
	}
	return string(normalized) + form.String(s[start:])
}

// EscapeNewerRunes escapes the characters that Unicode 15.0 lacks. Applied to the output of %q, it makes that output
// the same with every Go release.
func EscapeNewerRunes(quoted string) string {
	var escaped strings.Builder
	for _, r := range quoted {
		if isNewerRune(r) {
			escaped.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}
