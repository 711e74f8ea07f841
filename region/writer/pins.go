package writer

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/state"
)

// checkKeyPinning enforces pins, which confine the keys with a given prefix to one region (I11). It returns an error in these
// cases:
//
//   - The key is pinned to another region.
//   - The key is to be pinned to this region, but the pin is not in effect yet.
//   - The write asks for a peer's acknowledgement, although pinned keys are not replicated.
func (w *Writer) checkKeyPinning(pins region.Pins, write *region.Write) error {
	prefix, home := pins.Find(write.Key)
	pinned := w.session.PinnedPrefixes().IsPinned(write.Class(), write.Key)
	switch {
	case !write.Class().Pinnable() || write.ErasureID != "": // A data erasure must delete local records wherever their keys are pinned.
		return nil
	case home != "" && home != w.cfg.Region:
		return &region.PinnedError{Prefix: prefix, Home: home}
	case home != "" && !pinned:
		return &region.RetryLaterError{Reason: fmt.Sprintf("keys with the prefix %q are not pinned yet: %s", prefix, cmp.Or(w.whyPinningPostponed, w.pinFailures[prefix], "this takes a second once all regions have the pin in topology.yaml; if it is a mistake, list it under unpin"))}
	case pinned && write.AwaitsReplication:
		return region.ErrPeerAckOnPinnedKey
	}
	return nil
}

// maxPinsPerTx limits how many key prefixes one transaction pins to this region.
const maxPinsPerTx = 100

// pinNextPrefixes confines the next batch of assigned key prefixes to this region. It takes at most a third of the
// writer's time. A returned error makes the writer reconnect to the database.
func (w *Writer) pinNextPrefixes(ctx context.Context) error {
	begun := time.Now()
	if len(w.pendingPins) == 0 {
		if _, err := w.runMaintenance(ctx, w.savePins); err != nil {
			return err
		}
		w.pendingPins = w.prefixesToPin()
	}
	some := w.pendingPins[:min(len(w.pendingPins), maxPinsPerTx)]
	// Schedule the next attempt in half a tick interval, so that it is certain to be due at the next tick.
	w.pendingPins, w.nextPinAttemptAt = w.pendingPins[len(some):], begun.Add(w.tickInterval()/2)
	if len(some) == 0 {
		return nil
	}
	failure, err := w.runMaintenance(ctx, func(ctx context.Context) error { return w.pinPrefixes(ctx, some) })
	if failure != nil {
		w.pendingPins, w.whyPinningPostponed = nil, failure.Error()
	} else if len(w.pendingPins) > 0 {
		w.nextPinAttemptAt = time.Now().Add(min(2*time.Since(begun), time.Second))
	}
	return err
}

// savePins saves all key-prefix pins that the region enforces in the database. It also removes the pins to this region
// that the unpin section of topology.yaml lists.
func (w *Writer) savePins(ctx context.Context) error {
	view := w.tracker.View()
	if w.savedPins == nil || !maps.Equal(view.Pins(), w.savedPins) {
		if err := w.session.SaveAllRegionPins(ctx, view.Pins()); err != nil {
			if w.savedPins != nil {
				w.cfg.Logger.Warn("the known pins could not be saved; retrying every second", "err", err)
			}
			w.savedPins = nil
			return err
		}
		w.savedPins = view.Pins().With(nil)
	}
	var ending []string
	for prefix, home := range w.session.PinnedPrefixes() {
		if view.IsUnpinRequested(prefix, home) && len(ending) < maxPinsPerTx {
			ending = append(ending, prefix)
		}
	}
	if len(ending) == 0 {
		return nil
	}
	err := w.session.UnpinUnusedPrefixes(ctx, ending)
	w.tracker.RestorePins(w.session.PinnedPrefixes(), nil)
	return err
}

// prefixAssignedToThisRegion reports whether topology.yaml pins the key prefix to this region, and no earlier pin confines it to
// another region.
func (w *Writer) prefixAssignedToThisRegion(view position.View, prefix string) bool {
	_, home := view.Pins().Find(prefix)
	return home == w.cfg.Region && view.World().Pins[prefix] == home
}

// prefixesToPin returns the prefixes that topology.yaml pins to this region, and that are not in effect yet. It returns
// none while another region may still have keys under them.
func (w *Writer) prefixesToPin() (wanted []string) {
	view := w.tracker.View()
	for prefix := range view.World().Pins {
		if _, pinned := w.session.PinnedPrefixes().Find(prefix); pinned == "" && w.prefixAssignedToThisRegion(view, prefix) {
			wanted = append(wanted, prefix)
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	why := view.WhyCannotPinPrefixesYet()
	if why != "" && w.whyPinningPostponed != why {
		w.cfg.Logger.Warn("keys cannot be pinned to this region yet", "prefixes", len(wanted), "why", why)
	}
	if w.whyPinningPostponed = why; why != "" {
		return nil
	}
	return wanted
}

// pinPrefixes confines the given key prefixes to this region, except those that already have keys. It first checks again that
// topology.yaml assigns them here, because the file may have changed.
func (w *Writer) pinPrefixes(ctx context.Context, prefixes []string) error {
	view := w.tracker.View()
	prefixes = slices.DeleteFunc(prefixes, func(prefix string) bool { return !w.prefixAssignedToThisRegion(view, prefix) })
	if len(prefixes) == 0 || view.WhyCannotPinPrefixesYet() != "" {
		return nil
	}
	shared, err := w.session.PinPrefixesToRegion(ctx, prefixes)
	if err != nil {
		return err
	}
	w.tracker.RestorePins(w.session.PinnedPrefixes(), nil)
	for _, prefix := range prefixes {
		why := ""
		if table := shared[prefix]; table != "" {
			why = fmt.Sprintf("there are keys with that prefix already: pin another prefix: %s has some", table)
		}
		switch {
		case why == "":
			w.cfg.Logger.Info("keys with a prefix are now pinned to this region", "prefix", prefix)
		case w.pinFailures[prefix] != why:
			w.cfg.Logger.Warn("keys cannot be pinned to this region", "prefix", prefix, "why", why)
		}
		w.pinFailures[prefix] = why
	}
	return nil
}

// withoutPinnedRows removes from a peer's snapshot the rows whose keys are pinned (confined) to this region. Pinned records
// are never replicated, so the peer's rows are unrelated records and must not be merged with them.
func (w *Writer) withoutPinnedRows(rows iter.Seq2[state.Row, error]) iter.Seq2[state.Row, error] {
	pins := w.session.PinnedPrefixes()
	return func(yield func(state.Row, error) bool) {
		for row, err := range rows {
			if !pins.IsPinned(row.Class, row.Key) && !yield(row, err) {
				return
			}
		}
	}
}
