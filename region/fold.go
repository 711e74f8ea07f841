package region

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// NormalizeHandleName returns the canonical form of a handle (unique name). It applies Unicode NFC and removes
// invisible characters, except those that affect rendering. Case and look-alike characters are preserved.
func NormalizeHandleName(name string) string {
	for folded := normalizeNameOnce(name); folded != name; folded = normalizeNameOnce(name) { // repeat until stable, because one pass can make further invisible characters removable
		name = folded
	}
	return name
}

func normalizeNameOnce(name string) string {
	if !strings.ContainsFunc(name, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return name
	}
	last := rune(0)
	seen := strings.Map(func(r rune) rune {
		if isInvisible(r) && (!affectsGlyphShaping(r) || last < firstHebrewRune) {
			return -1
		}
		last = r
		return r
	}, name)
	if seen == "" {
		return name
	}
	return normalize(norm.NFC, seen)
}

// isInvisible reports whether r is a default-ignorable Unicode code point.
func isInvisible(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector) &&
		!unicode.Is(unicode.Prepended_Concatenation_Mark, r)
}

// firstHebrewRune is the first code point after Latin, Greek and Cyrillic, which need no contextual glyph shaping.
const firstHebrewRune = 0x590

// affectsGlyphShaping reports whether r changes how adjacent characters are rendered, as in many emoji and in Persian.
func affectsGlyphShaping(r rune) bool {
	const firstTag, lastTag = 0xE0020, 0xE007F // the tag characters used in flag emoji
	return unicode.In(r, unicode.Join_Control, unicode.Variation_Selector) || r >= firstTag && r <= lastTag
}
