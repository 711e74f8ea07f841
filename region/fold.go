package region

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// NormalizeHandleName returns the canonical form in which a handle's name is stored and compared: Unicode normalization form C without
// invisible characters, except those that affect the shape of adjacent emoji or script. It folds neither case nor
// look-alike characters of different alphabets.
func NormalizeHandleName(name string) string {
	for folded := normalizeOnce(name); folded != name; folded = normalizeOnce(name) { // normalization may change which character precedes an invisible one
		name = folded
	}
	return name
}

func normalizeOnce(name string) string {
	if !strings.ContainsFunc(name, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return name
	}
	last := rune(0)
	seen := strings.Map(func(r rune) rune {
		if isInvisible(r) && (!affectsShaping(r) || last < firstHebrewRune) {
			return -1
		}
		last = r
		return r
	}, name)
	if seen == "" {
		return name
	}
	return norm.NFC.String(seen)
}

// isInvisible reports whether r is a default-ignorable Unicode code point.
func isInvisible(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector) &&
		!unicode.Is(unicode.Prepended_Concatenation_Mark, r)
}

// firstHebrewRune is the first code point after the Latin, Greek and Cyrillic blocks, whose glyphs do not depend on the
// following character.
const firstHebrewRune = 0x590

// affectsShaping reports whether r changes how adjacent characters are rendered, as in many emoji and in Persian.
func affectsShaping(r rune) bool {
	const firstTag, lastTag = 0xE0020, 0xE007F // the tag characters used in flag emoji
	return unicode.In(r, unicode.Join_Control, unicode.Variation_Selector) || r >= firstTag && r <= lastTag
}
