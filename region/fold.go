package region

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Fold returns the form in which a handle's name is stored and compared: Unicode's normalization form C, without invisible
// characters, but for those that shape emoji and letters beside them. Upper and lower case differ, and so do letters of two
// alphabets that look alike.
func Fold(name string) string {
	for folded := foldOnce(name); folded != name; folded = foldOnce(name) { // form C may change which letter an invisible character follows
		name = folded
	}
	return name
}

func foldOnce(name string) string {
	if !strings.ContainsFunc(name, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return name
	}
	last := rune(0)
	seen := strings.Map(func(r rune) rune {
		if invisible(r) && (!shapes(r) || last < hebrew) {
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

// invisible reports whether r is to be ignored where a program does not support it.
func invisible(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector) &&
		!unicode.Is(unicode.Prepended_Concatenation_Mark, r)
}

// hebrew is the first letter behind Latin, Greek and Cyrillic ones, whose form does not depend on what follows.
const hebrew = 0x590

// shapes reports whether r changes how the characters beside it look, as in many emoji and in Persian.
func shapes(r rune) bool {
	const firstTag, lastTag = 0xE0020, 0xE007F // of flags
	return unicode.In(r, unicode.Join_Control, unicode.Variation_Selector) || r >= firstTag && r <= lastTag
}
