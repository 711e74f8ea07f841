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

// Pins maps key prefixes to their home region, the only region that may store keys with that prefix (I11). Pins do not
// apply to handles, because a handle must be unique across all regions.
type Pins map[string]string

// Find returns the longest pinned prefix of key, in the Unicode form that key uses, and its home region. Both are "" if
// key is not pinned.
func (p Pins) Find(key string) (prefix, home string) {
	prefix, home = p.longestPrefix(key)
	if home != "" || len(p) == 0 || !strings.ContainsFunc(key, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return prefix, home
	}
	for _, form := range UnicodeForms(key) {
		prefix, home := p.longestPrefix(form)
		for _, spelled := range UnicodeForms(prefix) {
			if home != "" && strings.HasPrefix(key, spelled) {
				return spelled, home
			}
		}
	}
	return "", ""
}

// With returns the union of two sets of pins. If both pin the same prefix, the region in the argument wins.
func (p Pins) With(more Pins) Pins {
	all := Pins{}
	maps.Copy(all, p)
	maps.Copy(all, more)
	return all
}

// MergeWithoutMovingKeys returns the union of two sets of pins, but omits any newer pin that would move an already pinned
// key to another region. A shorter prefix never moves a key, because the longest matching prefix wins.
func (p Pins) MergeWithoutMovingKeys(newer Pins) Pins {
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

// Overlapping returns the pins that match at least one key that starts with prefix.
func (p Pins) Overlapping(prefix string) Pins {
	found := Pins{}
	for pinned, home := range p {
		for _, spelled := range append(UnicodeForms(pinned), pinned) {
			if strings.HasPrefix(spelled, prefix) || strings.HasPrefix(prefix, spelled) {
				found[spelled] = home
			}
		}
	}
	return found
}

// longestPrefix returns the longest pinned prefix of key and its home. It looks up each prefix of key rather than
// scanning p, which may have thousands of pins.
func (p Pins) longestPrefix(key string) (prefix, home string) {
	for end := len(key); end > 0 && len(p) > 0; end-- {
		if home := p[key[:end]]; home != "" {
			return key[:end], home
		}
	}
	return "", ""
}

// UnicodeForms returns the distinct NFC and NFD forms of a prefix or key. Keyboards send accented characters in either
// form.
func UnicodeForms(prefix string) []string {
	return slices.Compact([]string{normalize(norm.NFC, prefix), normalize(norm.NFD, prefix)})
}

// IsPinned reports whether the record with the given class and key is pinned to a region.
func (p Pins) IsPinned(class Class, key string) bool {
	_, home := p.Find(key)
	return home != "" && class.Pinnable()
}

// ErrPeerAckOnPinnedKey rejects a write that asks to wait for replication although its key is pinned to one region, and thus
// never replicated. Nothing was written.
var ErrPeerAckOnPinnedKey = errors.New("no other region may store this key")

// PinnedError reports that a key is pinned to another region. Nothing was written.
type PinnedError struct{ Prefix, Home string }

func (e *PinnedError) Error() string {
	return fmt.Sprintf("keys with the prefix %s are pinned to %s", e.Prefix, e.Home)
}

// Unwrap returns ErrUnavailable.
func (e *PinnedError) Unwrap() error { return ErrUnavailable }
