package writer

import (
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// turnTime is how long a turn of the housekeeping should take. Others then have the writer for twice as long.
	turnTime = 15 * time.Millisecond
	// A turn changes from fewRows to manyRows rows: as many as there is time for.
	fewRows, manyRows = 500, 4000
	// searchTimeout bounds a search for work.
	searchTimeout = 30 * time.Second
)

// housekeeper does what no client waits for: it pins keys, deletes ended records, and forgets tombstones. It looks for work on
// the readers' connections, and has the writer do it in short turns. So no write waits for long, however large the tables are.
type housekeeper struct {
	writer *Writer
	rows   int           // that the next turn may change
	turns  time.Duration // time that turns took, with the rests between them
	failed bool

	wanted []string // prefixes to pin
	fields fieldRound
	texts  textRound
	lives  lifeRound
	ends   endRound
	names  nameRound
}

// turn is a short task of the writer's goroutine.
type turn struct {
	do   func(ctx context.Context) error
	done chan error // buffered
}

// keepHouse works until ctx ends.
func (w *Writer) keepHouse(ctx context.Context) {
	h := &housekeeper{writer: w, rows: fewRows}
	jobs := []func(context.Context) (more bool, err error){h.pin, h.deleteEnded, h.forgetLives, h.forgetFields, h.forgetNames, h.collectEdited, h.collectTexts}
	for ctx.Err() == nil {
		begun, turns, busy := time.Now(), h.turns, false
		var failures error
		for _, job := range jobs {
			limited, cancel := context.WithTimeout(ctx, searchTimeout)
			more, err := job(limited)
			cancel()
			busy, failures = busy || more && err == nil, errors.Join(failures, err)
		}
		h.note(ctx, failures)
		pause := time.Second
		if busy {
			pause = min(pause, time.Since(begun)-(h.turns-turns)) // as long as the search, for readers
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// note logs the first of consecutive failures.
func (h *housekeeper) note(ctx context.Context, err error) {
	if err != nil && !h.failed && ctx.Err() == nil {
		h.writer.cfg.Logger.Warn("ended records or tombstones cannot be deleted, or keys not be pinned; trying again every second", "err", err)
	}
	h.failed = err != nil
}

// turn has the writer call do, which returns how many rows it has changed.
func (h *housekeeper) turn(ctx context.Context, do func(ctx context.Context) (changes int, err error)) error {
	changes := 0
	t := &turn{done: make(chan error, 1), do: func(ctx context.Context) (err error) {
		changes, err = do(ctx)
		return err
	}}
	select {
	case h.writer.turns <- t:
	case <-ctx.Done():
		return ctx.Err()
	}
	begun := time.Now()
	err := <-t.done
	took := time.Since(begun)
	switch {
	case took > turnTime:
		h.rows = max(h.rows/2, fewRows)
	case took < turnTime/2 && changes >= h.rows/2:
		h.rows = min(h.rows*2, manyRows)
	}
	select {
	case <-ctx.Done():
	case <-time.After(2 * took):
	}
	h.turns += time.Since(begun)
	return err
}

// tidy fills rows, has forget drop some of them, and commits that. forget returns the highest stamp of a tombstone among them.
func (w *Writer) tidy(ctx context.Context, rows *state.Rows, forget func(*state.Cycle) crdt.Stamp) error {
	if err := w.session.Fill(ctx, rows); err != nil {
		return err
	}
	cycle := state.NewCycle(w.cfg.Region, rows)
	floor := forget(cycle)
	return w.commit(ctx, &store.Commit{Rows: rows, Account: &cycle.Account, Floor: floor, Yields: true})
}

// take runs a turn. An error means that the session cannot go on.
func (w *Writer) take(ctx context.Context, t *turn) error {
	if !w.disk.since.IsZero() {
		t.done <- errNoRoom
		return nil
	}
	err := cycle(ctx, t.do)
	t.done <- err
	switch {
	case store.NoRoom(err):
		w.ranOut(err)
		w.advance() // others are to decide about handles
	case !store.Busy(err) && !store.Refused(err):
		return err
	}
	return nil
}
