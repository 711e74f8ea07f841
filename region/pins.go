package region

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Pins are the keys that stay in one region, by prefix, and the name of that region (I11). Handles are not among them: a name
// is one in the world.
type Pins map[string]string

// Find returns the prefix under which a key stays in one region, as the key spells it, and that region; "" if every region has
// the key.
func (p Pins) Find(key string) (prefix, home string) {
	prefix, home = p.begin(key)
	if home != "" || len(p) == 0 || !strings.ContainsFunc(key, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return prefix, home
	}
	for _, form := range Spellings(key) {
		prefix, home := p.begin(form)
		for _, spelled := range Spellings(prefix) {
			if home != "" && strings.HasPrefix(key, spelled) {
				return spelled, home
			}
		}
	}
	return "", ""
}

// With returns the pins of both. If both have a prefix, more decides its home.
func (p Pins) With(more Pins) Pins {
	all := Pins{}
	maps.Copy(all, p)
	maps.Copy(all, more)
	return all
}

// Adopt returns the pins of both, except those of newer that would give a key of p another home. A shorter prefix gives none another
// home, because the longest prefix of a key counts.
func (p Pins) Adopt(newer Pins) Pins {
	all := p.With(nil)
	for prefix, home := range newer {
		if _, present := p.Find(prefix); present == "" || present == home {
			all[prefix] = home
		}
	}
	return all
}

// Digest returns a hash of the pins; "" if there are none.
func (p Pins) Digest() string {
	if len(p) == 0 {
		return ""
	}
	var sum [8]byte
	for prefix, home := range p {
		hash := sha256.Sum256([]byte(home + " " + prefix))
		subtle.XORBytes(sum[:], sum[:], hash[:])
	}
	return fmt.Sprintf("%x", sum)
}

// Overlapping returns the pins that hold for some key with a prefix.
func (p Pins) Overlapping(prefix string) Pins {
	found := Pins{}
	for pinned, home := range p {
		for _, spelled := range append(Spellings(pinned), pinned) {
			if strings.HasPrefix(spelled, prefix) || strings.HasPrefix(prefix, spelled) {
				found[spelled] = home
			}
		}
	}
	return found
}

// begin looks up each beginning of a key, the longest first: there may be thousands of prefixes.
func (p Pins) begin(key string) (prefix, home string) {
	for end := len(key); end > 0 && len(p) > 0; end-- {
		if home := p[key[:end]]; home != "" {
			return key[:end], home
		}
	}
	return "", ""
}

// Spellings are the normalization forms of a prefix or a key: keyboards send accents composed with their letters, or apart.
func Spellings(prefix string) []string {
	return slices.Compact([]string{norm.NFC.String(prefix), norm.NFD.String(prefix)})
}

// Keep reports whether the record of a class under a key stays in one region.
func (p Pins) Keep(class Class, key string) bool {
	_, home := p.Find(key)
	return home != "" && class.Pinnable()
}

// ErrKept: peers were to store a write to a key that stays in one region. Nothing happened.
var ErrKept = errors.New("no other region may store this key")

// Pinned: the key stays in another region. Nothing happened.
type Pinned struct{ Prefix, Home string }

func (e *Pinned) Error() string {
	return fmt.Sprintf("keys with the prefix %s stay in %s", e.Prefix, e.Home)
}

// Unwrap makes it an ErrUnavailable.
func (e *Pinned) Unwrap() error { return ErrUnavailable }
