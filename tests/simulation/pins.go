package simulation

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// pinsKeyword is an optional last argument of a topology in a schedule. It gives each region a key prefix,
// pinnedKeyPrefix(region), whose keys only that region stores.
const pinsKeyword = "pins"

func pinnedKeyPrefix(home string) string { return "pin-" + home + "-" }

// pinnedRegionOf returns the only region that may store the key, or "" if the key is replicated everywhere.
func pinnedRegionOf(key string) string {
	if parts := strings.Split(key, "-"); len(parts) > 2 && parts[0] == "pin" {
		return parts[1]
	}
	return ""
}

// PinnedPrefixes implements writer.Session.
func (s *writerSession) PinnedPrefixes() region.Pins { return s.pinnedPrefixes }

// PinPrefixesToRegion implements writer.Session. It assumes that no key under the prefixes has been written yet.
func (s *writerSession) PinPrefixesToRegion(ctx context.Context, prefixes []string) (shared map[string]string, err error) {
	pins := region.Pins(cloneMap(s.pinnedPrefixes))
	for _, prefix := range prefixes {
		pins[prefix] = s.store.name
	}
	if err = s.runTransaction(ctx, nil, func(t *tables) error { t.pinnedPrefixes = pins; return nil }); err == nil {
		s.pinnedPrefixes = pins
	}
	return nil, err
}

// UnpinUnusedPrefixes implements writer.Session. It is unsupported, because no schedule makes pinned keys replicated again.
func (s *writerSession) UnpinUnusedPrefixes(context.Context, []string) error {
	return errors.ErrUnsupported
}

// ReadAllRegionPins implements writer.Session.
func (s *writerSession) ReadAllRegionPins(context.Context) (region.Pins, error) {
	return cloneMap(s.lastCommittedTables.knownPinnedPrefixes), nil
}

// SaveAllRegionPins implements writer.Session.
func (s *writerSession) SaveAllRegionPins(ctx context.Context, pins region.Pins) error {
	return s.runTransaction(ctx, nil, func(t *tables) error { t.knownPinnedPrefixes = pins; return nil })
}

// replicatedRows returns the rows that are not pinned to this region.
func (t *tables) replicatedRows() memrows.Rows {
	if len(t.pinnedPrefixes) == 0 {
		return t.rows
	}
	rows := maps.Clone(t.rows)
	maps.DeleteFunc(rows, func(id memrows.RowID, _ state.Row) bool { return t.pinnedPrefixes.IsPinned(id.Class, id.Key) })
	return rows
}

// checkPinnedKeyPlacement checks that the named region stores no row of a key that is pinned to another region.
func (w *World) checkPinnedKeyPlacement(name string, t *tables) {
	for _, row := range t.rows {
		if home := pinnedRegionOf(row.Key); home != "" && home != name {
			w.recordViolation("pins", "%s stores %s", name, memrows.Format(row))
		}
	}
}

// writeWithStalePins sends a region a write to a key that only the region home may store. The receiving region has an
// outdated topology.yaml without that rule, and must still not store the key.
func (g *deletionScheduleGenerator) writeWithStalePins(name, home string) {
	all := strings.Join(g.regions, ",")
	g.addStep("%s %s", g.pick("partition", "heal"), name)
	g.addStep("%s %s %s %s 6 %s", g.pick("configure", "change"), name, all, all, longPeerRetention)
	g.now += 8 * time.Second
	g.addStep("ask 0 %s put %sstale v", name, pinnedKeyPrefix(home))
	g.now += time.Second
	g.addStep("heal")
	g.addStep("change %s %s %s 6 %s %s", name, all, all, longPeerRetention, pinsKeyword)
	g.now += 8 * time.Second
}

// cutPinsKeyword removes pinsKeyword from the description of a topology, and reports whether it was there.
func cutPinsKeyword(words []string) ([]string, bool) {
	if at := slices.Index(words, pinsKeyword); at >= 0 {
		return words[:at], true
	}
	return words, false
}
