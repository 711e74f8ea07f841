package topology

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/pangea-db/pangea/region"
)

// validatePins checks that each pin has a valid prefix and a known home region, and that no key can match two pins.
func validatePins(pins, unpin region.Pins, knownRegions map[string]bool) error {
	for prefix, home := range unpin {
		if home == "" || pins[prefix] == home {
			return fmt.Errorf("unpin: %q: name the previous home of the prefix, and remove that pin from pins", prefix)
		}
	}
	for prefix, home := range pins {
		if prefix == "" || len(prefix) > 64 || !utf8.ValidString(prefix) || strings.ContainsFunc(prefix, unicode.IsControl) {
			return fmt.Errorf("pins: %q: write a prefix of keys, of 1 to 64 bytes without control characters, such as \"gdpr:\"", prefix)
		}
		if !knownRegions[home] {
			return fmt.Errorf("pins: there is no region %q for keys with the prefix %q, and no other one has their records", home, prefix)
		}
		if shorter, _ := pins.Find(prefix[:len(prefix)-1]); shorter != "" {
			return fmt.Errorf("pins: %q begins with %q: a key must have one home", prefix, shorter)
		}
	}
	return nil
}

// formatPinsForDigest returns one line of text for each pinned key prefix, sorted, so that equal configurations have
// equal hashes.
func formatPinsForDigest(pins region.Pins) (lines []string) {
	for prefix, home := range pins {
		lines = append(lines, region.EscapeNewerRunes(fmt.Sprintf("pin %q %s", prefix, home)))
	}
	slices.Sort(lines)
	return lines
}
