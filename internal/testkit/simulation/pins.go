package simulation

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/internal/testkit/memrows"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// withPins is a last word of topology.yaml. It pins the keys that begin with pinPrefix to each region.
const withPins = "pins"

func pinPrefix(home string) string { return "pin-" + home + "-" }

// homeOf returns the region to which a key is pinned; "" if it is not.
func homeOf(key string) string {
	if parts := strings.Split(key, "-"); len(parts) > 2 && parts[0] == "pin" {
		return parts[1]
	}
	return ""
}

// Pins implements writer.Session.
func (s *session) Pins() region.Pins { return s.pins }

// Pin implements writer.Session. No schedule writes a key before it is pinned.
func (s *session) Pin(ctx context.Context, prefixes []string) (shared map[string]string, err error) {
	pins := region.Pins(copied(s.pins))
	for _, prefix := range prefixes {
		pins[prefix] = s.disk.name
	}
	if err = s.write(ctx, nil, func(t *tables) error { t.pins = pins; return nil }); err == nil {
		s.pins = pins
	}
	return nil, err
}

// shared returns the rows that other regions have too.
func (t *tables) shared() memrows.Rows {
	if len(t.pins) == 0 {
		return t.rows
	}
	rows := maps.Clone(t.rows)
	maps.DeleteFunc(rows, func(id memrows.ID, _ state.Row) bool { return t.pins.Keep(id.Class, id.Key) })
	return rows
}

// cutPins returns the words of topology.yaml without withPins, and whether they had it.
func cutPins(words []string) ([]string, bool) {
	if at := slices.Index(words, withPins); at >= 0 {
		return words[:at], true
	}
	return words, false
}
