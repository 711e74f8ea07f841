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

// stays says why this region must not make a write to a key that stays in one region, by topology.yaml or because it has stayed
// here until now; nil if it may.
func (w *Writer) stays(pins region.Pins, write *region.Write) error {
	prefix, home := pins.Find(write.Key)
	kept := w.session.Pins().Keep(write.Class(), write.Key)
	switch {
	case !write.Class().Pinnable() || write.Obeys != "": // an erasure takes what a region has, wherever it belongs
		return nil
	case home != "" && home != w.cfg.Region:
		return &region.Pinned{Prefix: prefix, Home: home}
	case home != "" && !kept:
		return &region.NotYet{Why: fmt.Sprintf("keys with the prefix %q are not pinned yet: %s", prefix, cmp.Or(w.unpinnable, w.unpinned[prefix], "this takes a second once all regions have the pin in topology.yaml; if it is a mistake, list it under unpin"))}
	case kept && write.Awaited:
		return region.ErrKept
	}
	return nil
}

// pinPrefixes bounds the prefixes that one transaction pins.
const pinPrefixes = 100

// pinSome makes keys stay here that topology.yaml wants to, as soon as no other region can have any. It takes a third of the
// writer's time at most. An error means that the session cannot go on.
func (w *Writer) pinSome(ctx context.Context) error {
	begun := time.Now()
	if len(w.wanted) == 0 {
		if err := w.take(ctx, &task{do: w.savePins, done: make(chan error, 1)}); err != nil {
			return err
		}
		w.wanted = w.toPin()
	}
	some := w.wanted[:min(len(w.wanted), pinPrefixes)]
	w.wanted, w.pinAt = w.wanted[len(some):], begun.Add(w.tickEvery()/2) // so that each tick finds it due
	if len(some) == 0 {
		return nil
	}
	t := &task{do: func(ctx context.Context) error { return w.pin(ctx, some) }, done: make(chan error, 1)}
	err := w.take(ctx, t)
	if failure := <-t.done; failure != nil {
		w.wanted, w.unpinnable = nil, failure.Error()
	} else if len(w.wanted) > 0 {
		w.pinAt = time.Now().Add(min(2*time.Since(begun), time.Second))
	}
	return err
}

// savePins stores the pins that the region honours, and ends some of its own if topology.yaml asks for that.
func (w *Writer) savePins(ctx context.Context) error {
	view := w.tracker.Look()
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
		if view.Unpins(prefix, home) && len(ending) < pinPrefixes {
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

// wants reports whether topology.yaml pins a prefix to this region, and no earlier pin gives it another home.
func (w *Writer) wants(view position.View, prefix string) bool {
	_, home := view.Pins().Find(prefix)
	return home == w.cfg.Region && view.World().Pins[prefix] == home
}

// toPin are the prefixes that topology.yaml wants to stay here, and do not yet. There are none while another region may have such
// keys.
func (w *Writer) toPin() (wanted []string) {
	view := w.tracker.Look()
	for prefix := range view.World().Pins {
		if _, kept := w.session.Pins().Find(prefix); kept == "" && w.wants(view, prefix) {
			wanted = append(wanted, prefix)
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	why := view.WhyUnpinnable()
	if why != "" && w.unpinnable != why {
		w.cfg.Logger.Warn("keys cannot be pinned to this region yet", "prefixes", len(wanted), "why", why)
	}
	if w.unpinnable = why; why != "" {
		return nil
	}
	return wanted
}

// pin pins those of these prefixes that no key has. topology.yaml may have changed since they were chosen.
func (w *Writer) pin(ctx context.Context, prefixes []string) error {
	view := w.tracker.Look()
	prefixes = slices.DeleteFunc(prefixes, func(prefix string) bool { return !w.wants(view, prefix) })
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
			w.cfg.Logger.Info("keys with a prefix stay in this region from now on", "prefix", prefix)
		case w.unpinned[prefix] != why:
			w.cfg.Logger.Warn("keys cannot be pinned to this region", "prefix", prefix, "why", why)
		}
		w.unpinned[prefix] = why
	}
	return nil
}

// shared leaves out what a donor has of keys that stay here: a record of its own (state.Cycle).
func (w *Writer) shared(rows iter.Seq2[state.Row, error]) iter.Seq2[state.Row, error] {
	pins := w.session.Pins()
	return func(yield func(state.Row, error) bool) {
		for row, err := range rows {
			if !pins.Keep(row.Class, row.Key) && !yield(row, err) {
				return
			}
		}
	}
}
