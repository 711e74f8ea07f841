package region_test

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"testing"
	"unicode"

	"github.com/pangea-db/pangea/region"
)

func TestFold(t *testing.T) {
	for name, c := range map[string]struct{ spelled, want string }{
		"plain":                         {"Jose/1", "Jose/1"},
		"accents apart":                 {"Jose\u0301", "Jos\u00e9"},
		"accents in another order":      {"a\u0323\u0307", "\u1ea1\u0307"},
		"hangul in parts":               {"\u1112\u1161\u11ab", "\ud55c"},
		"a space without width":         {"jo\u200bse", "jose"},
		"a mark of the order":           {"\ufeffjose\u200f", "jose"},
		"joined emoji":                  {"\U0001f468\u200d\U0001f469", "\U0001f468\u200d\U0001f469"},
		"a flag":                        {"\U0001f3f4\U000e0067\U000e007f", "\U0001f3f4\U000e0067\U000e007f"},
		"persian":                       {"\u0645\u06cc\u200c\u062e", "\u0645\u06cc\u200c\u062e"},
		"joined latin":                  {"jo\u200dse\ufe0f", "jose"},
		"a tag and a soft hyphen":       {"jo\u00ad\U000e0041se", "jose"},
		"an accent after an unseen":     {"e\u200d\u0301", "\u00e9"},
		"other characters":              {"\u0458ose", "\u0458ose"},
		"nothing that can be seen":      {"\u200b", "\u200b"},
		"wide characters are different": {"\uff4a", "\uff4a"},
	} {
		if got := region.NormalizeHandleName(c.spelled); got != c.want {
			t.Errorf("%s: got %+q, want %+q", name, got, c.want)
		}
		if got := region.NormalizeHandleName(c.want); got != c.want {
			t.Errorf("%s: folded again it is %+q", name, got)
		}
	}
}

// All regions must compute the same normalized and quoted names, whichever Go release built them. The
// digest was computed with the tables of Unicode 15.0, which Go 1.26 has.
func TestNormalization_DoesNotDependOnTheUnicodeVersionOfGo(t *testing.T) {
	digest := sha256.New()
	for r := range rune(unicode.MaxRune + 1) {
		if r >= 0x30000 && r < 0xE0000 || r >= 0xE1000 { // These planes have only ideographs and private characters.
			continue
		}
		c := string(r)
		for _, name := range []string{c + c + "\u0307", "a\u0301" + c + "\u0323"} {
			fmt.Fprintln(digest, region.NormalizeHandleName(name), region.UnicodeForms(name))
		}
		fmt.Fprintln(digest, region.EscapeNewerRunes(strconv.Quote(c)))
	}
	const want = "433cfa519cb923edd98498aa9a2f9b7350c9a7fa65141519f7e0ffaa34b44c74"
	if got := fmt.Sprintf("%x", digest.Sum(nil)); got != want {
		t.Errorf("with Unicode %s the digest of the normalized names is %s, want %s", unicode.Version, got, want)
	}
}
