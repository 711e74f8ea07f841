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

// checkPin returns an error if the key of write is pinned to another region, if its pin is not in effect yet, or if the
// write asks a peer to acknowledge a pinned key (I11).
func (w *Writer) checkPin(pins region.Pins, write *region.Write) error {
	prefix, home := pins.Find(write.Key)
	pinned := w.session.Pins().IsPinned(write.Class(), write.Key)
	switch {
	case !write.Class().Pinnable() || write.ErasureID != "": // An erasure deletes the region's records regardless of pins.
		return nil
	case home != "" && home != w.cfg.Region:
		return &region.PinnedError{Prefix: prefix, Home: home}
	case home != "" && !pinned:
		return &region.RetryLaterError{Reason: fmt.Sprintf("keys with the prefix %q are not pinned yet: %s", prefix, cmp.Or(w.pinDelayReason, w.pinFailures[prefix], "this takes a second once all regions have the pin in topology.yaml; if it is a mistake, list it under unpin"))}
	case pinned && write.Awaited:
		return region.ErrPinnedPeerAck
	}
	return nil
}

// maxPinsPerTx bounds the prefixes that one transaction pins.
const maxPinsPerTx = 100

// pinNextPrefixes puts some of the pins that topology.yaml assigns to this region into effect, once no other region can
// have keys under them. It takes at most a third of the writer's time. An error ends the session.
func (w *Writer) pinNextPrefixes(ctx context.Context) error {
	begun := time.Now()
	if len(w.pendingPins) == 0 {
		if err := w.runTask(ctx, &task{do: w.savePins, done: make(chan error, 1)}); err != nil {
			return err
		}
		w.pendingPins = w.prefixesToPin()
	}
	some := w.pendingPins[:min(len(w.pendingPins), maxPinsPerTx)]
	w.pendingPins, w.pinAt = w.pendingPins[len(some):], begun.Add(w.tickInterval()/2) // With half the interval, pinning is due at every tick.
	if len(some) == 0 {
		return nil
	}
	t := &task{do: func(ctx context.Context) error { return w.pin(ctx, some) }, done: make(chan error, 1)}
	err := w.runTask(ctx, t)
	if failure := <-t.done; failure != nil {
		w.pendingPins, w.pinDelayReason = nil, failure.Error()
	} else if len(w.pendingPins) > 0 {
		w.pinAt = time.Now().Add(min(2*time.Since(begun), time.Second))
	}
	return err
}

// savePins stores the pins that the region honours, and ends those of its own pins that topology.yaml lists under
// unpin.
func (w *Writer) savePins(ctx context.Context) error {
	view := w.tracker.View()
	if w.savedPins == nil || !maps.Equal(view.Pins(), w.savedPins) {
		if err := w.session.SetKnownPins(ctx, view.Pins()); err != nil {
			if w.savedPins != nil {
				w.cfg.Logger.Warn("the known pins could not be saved; retrying every second", "err", err)
			}
			w.savedPins = nil
			return err
		}
		w.savedPins = view.Pins().With(nil)
	}
	var ending []string
	for prefix, home := range w.session.Pins() {
		if view.Unpins(prefix, home) && len(ending) < maxPinsPerTx {
			ending = append(ending, prefix)
		}
	}
	if len(ending) == 0 {
		return nil
	}
	err := w.session.Unpin(ctx, ending)
	w.tracker.RestorePins(w.session.Pins(), nil)
	return err
}

// assignedHere reports whether topology.yaml pins prefix to this region, and no earlier pin gives it another home.
func (w *Writer) assignedHere(view position.View, prefix string) bool {
	_, home := view.Pins().Find(prefix)
	return home == w.cfg.Region && view.World().Pins[prefix] == home
}

// prefixesToPin returns the prefixes that topology.yaml pins to this region, and that are not in effect yet. It returns
// none while another region may still have keys under them.
func (w *Writer) prefixesToPin() (wanted []string) {
	view := w.tracker.View()
	for prefix := range view.World().Pins {
		if _, pinned := w.session.Pins().Find(prefix); pinned == "" && w.assignedHere(view, prefix) {
			wanted = append(wanted, prefix)
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	why := view.WhyUnpinnable()
	if why != "" && w.pinDelayReason != why {
		w.cfg.Logger.Warn("keys cannot be pinned to this region yet", "prefixes", len(wanted), "why", why)
	}
	if w.pinDelayReason = why; why != "" {
		return nil
	}
	return wanted
}

// pin pins those of prefixes under which no key exists. It checks them again, because topology.yaml may have changed.
func (w *Writer) pin(ctx context.Context, prefixes []string) error {
	view := w.tracker.View()
	prefixes = slices.DeleteFunc(prefixes, func(prefix string) bool { return !w.assignedHere(view, prefix) })
	if len(prefixes) == 0 || view.WhyUnpinnable() != "" {
		return nil
	}
	shared, err := w.session.Pin(ctx, prefixes)
	if err != nil {
		return err
	}
	w.tracker.RestorePins(w.session.Pins(), nil)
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

// withoutPinned filters out the donor's rows whose keys are pinned to this region. Those are separate records, which
// must not be merged with the pinned ones.
func (w *Writer) withoutPinned(rows iter.Seq2[state.Row, error]) iter.Seq2[state.Row, error] {
	pins := w.session.Pins()
	return func(yield func(state.Row, error) bool) {
		for row, err := range rows {
			if !pins.IsPinned(row.Class, row.Key) && !yield(row, err) {
				return
			}
		}
	}
}
