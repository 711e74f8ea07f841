package writer

import (
	"context"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// manyEdits is after how many a text is collected at once, without regard to Config.Editable: its edits become slow.
	manyEdits = 20_000
	// loadTimeout is enough for the longest text.
	loadTimeout = 10 * time.Second
	// turnBytes bounds the texts of a turn, in memory, but for the last one.
	turnBytes = 4 << 20
)

// textRound is a round through the texts in which something may be left to collect.
type textRound struct {
	began  time.Time
	next   crdt.Vector // what was stable then, for the next round
	stable crdt.Vector // what was stable when the round before began; nil if there was none
	after  string      // the last text that was found
	keys   []string    // texts that were found, and are not finished
	done   bool
}

// collectEdited collects in a text that had many edits.
func (h *housekeeper) collectEdited(ctx context.Context) (more bool, err error) {
	key := h.writer.edited.next()
	if key == "" {
		return false, nil
	}
	finished, err := h.collect(ctx, h.writer.tracker.Look().Stable(), key)
	if finished == 1 {
		h.writer.edited.remove(key)
	}
	return true, err
}

// collectTexts forgets removed letters that every region has seen removed, in the next few texts. A round goes through all of
// them, however long that takes: else those that are edited all the time would keep it from the others.
func (h *housekeeper) collectTexts(ctx context.Context) (more bool, err error) {
	w, r := h.writer, &h.texts
	if now := time.Now(); r.began.IsZero() || r.done && now.Sub(r.began) >= w.cfg.Editable {
		next := w.tracker.Look().Stable()
		// What was stable in the last round too is collected.
		*r = textRound{began: now, next: next, stable: r.next, done: r.next == nil || r.stable != nil && maps.Equal(r.next, r.stable)}
	}
	if r.done {
		return false, nil
	}
	if len(r.keys) == 0 {
		if r.keys, err = w.store.OpenTexts(ctx, r.after, manyRows); err != nil || len(r.keys) == 0 {
			r.done = err == nil
			return false, err
		}
		r.after = r.keys[len(r.keys)-1]
	}
	n, err := h.collect(ctx, r.stable, r.keys...)
	r.keys = r.keys[n:]
	return true, err
}

// collect collects in the first of these texts, and returns how many are finished.
func (h *housekeeper) collect(ctx context.Context, stable crdt.Vector, keys ...string) (finished int, err error) {
	n := 0
	for size := 0; n < len(keys) && size < turnBytes; n++ {
		more, err := h.writer.store.LoadTexts(ctx, keys[n])
		if err != nil {
			return 0, err
		}
		size += more
	}
	err = h.turn(ctx, func(ctx context.Context) (changes int, err error) {
		finished, changes, err = h.writer.collect(ctx, stable, keys[:n], h.rows)
		return changes, err
	})
	return finished, err
}

// collect changes about most rows, and returns how many of the texts are finished.
func (w *Writer) collect(ctx context.Context, stable crdt.Vector, keys []string, most int) (finished, changes int, err error) {
	rows := state.NewRows()
	for _, key := range keys {
		rows.WantText(key)
	}
	if err := w.session.Fill(ctx, rows); err != nil {
		return 0, 0, err
	}
	for more := false; !more && finished < len(keys) && changes < most; {
		doc := rows.Text[keys[finished]]
		before := doc.Edits()
		if more = doc.Collect(stable, most-changes); !more {
			finished++
		}
		changes += int(doc.Edits() - before)
	}
	if changes == 0 {
		return finished, 0, nil
	}
	err = w.commit(ctx, &store.Commit{Rows: rows, Account: &state.NewCycle(w.cfg.Region, rows).Account, Yields: true})
	if err != nil {
		finished = 0
	}
	return finished, changes, err
}

// loadTexts has texts in memory before the writer needs them, so that others need not wait while it reads a long one. If that
// fails or takes too long, the writer reads them.
func (w *Writer) loadTexts(ctx context.Context, keys iter.Seq[string]) {
	if some := slices.Compact(slices.Sorted(keys)); len(some) > 0 {
		ctx, cancel := context.WithTimeout(ctx, loadTimeout)
		defer cancel()
		_, _ = w.store.LoadTexts(ctx, some...)
	}
}

// editedTexts are texts that had many edits.
type editedTexts struct {
	mu   sync.Mutex
	keys map[string]bool
}

// add adds the texts of a commit that Collect has not seen for long.
func (e *editedTexts) add(rows *state.Rows) {
	for key, doc := range rows.Text {
		if doc.Uncollected() > manyEdits {
			e.mu.Lock()
			e.keys[key] = true
			e.mu.Unlock()
		}
	}
}

// next returns one of them; "" if there is none.
func (e *editedTexts) next() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	for key := range e.keys {
		return key
	}
	return ""
}

func (e *editedTexts) remove(key string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.keys, key)
}
