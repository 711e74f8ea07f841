package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	mathrand "math/rand/v2"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
)

// Change says that a record has changed, or was deleted. Read the record to see how.
type Change struct {
	Ref
	// Start says that any record under the prefixes may have changed: read all that you show. Ref is then empty.
	Start bool
	// Version is what WatchAfter needs to go on after this change.
	Version string
}

// Watch yields the changes of the records whose keys have one of up to 100 prefixes, or of all records if there is none. None is left
// out, and one may come twice. A read of the session that follows shows the change, in any region.
//
// The first Change is a Start. When a connection ends, Watch goes on where it was, at any address. Another Start comes if no
// region has its logs from there on, and with each new connection to the home of pinned keys under the prefixes. Only that region
// tells of them, so Watch prefers it. Of several homes it follows one.
//
// The iteration ends with ctx, without an error. An error ends it too: a refusal such as ErrUnauthorized, or that no address has
// answered the first request within Config.Timeout. Later failures are reported to Config.Observe only.
func (s *Session) Watch(ctx context.Context, prefixes ...string) iter.Seq2[Change, error] {
	return s.WatchAfter(ctx, "", prefixes...)
}

// WatchAfter is Watch for the changes after a Version, of a Change or of a Record. It begins with a Start only if it has to.
func (s *Session) WatchAfter(ctx context.Context, version string, prefixes ...string) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		w := &watch{session: s, prefixes: prefixes, after: version, yield: yield}
		if err := w.run(ctx); !errors.Is(err, errStopped) && ctx.Err() == nil {
			yield(Change{}, err)
		}
	}
}

// errStopped says that the caller has left its loop.
var errStopped = errors.New("the caller has stopped")

// watch is one iteration of Watch, over any number of connections.
type watch struct {
	session  *Session
	prefixes []string
	yield    func(Change, error) bool

	after string   // the id of the last event; "" if there is none
	homes []string // of pinned keys under the prefixes
}

// run connects again and again, until an error is final.
func (w *watch) run(ctx context.Context) error {
	deadline, served := time.Now().Add(w.session.client.cfg.Timeout), false
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		f, final, err := w.connect(ctx)
		switch {
		case final, err != nil && !served && time.Now().After(deadline):
			return err
		case err == nil:
			begun := time.Now()
			if err := w.follow(f); err != nil {
				return err
			}
			if served = true; time.Since(begun) > longestPause {
				pause = firstPause
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause/2 + mathrand.N(pause/2)):
		}
	}
}

// follow yields the changes of one connection until it ends, and closes it.
func (w *watch) follow(f *feed) error {
	defer f.close()
	if w.after != "" && f.pinned && !w.tell(Change{Start: true, Version: w.after}, f.vector) {
		return errStopped
	}
	for e, err := range request.Events(f) {
		if err != nil || f.ctx.Err() != nil {
			break
		}
		change := Change{Start: e.Name == "start", Version: e.ID}
		if e.Name == "" && e.Data != "" {
			if err := json.Unmarshal([]byte(e.Data), &change.Ref); err != nil {
				return fmt.Errorf("read an event of %s: %w", f.from.address, err)
			}
		}
		if (change.Start || change.Key != "") && !w.tell(change, e.ID) {
			return errStopped
		}
		if e.ID != "" {
			w.after = e.ID
		}
		if e.Data == "" && time.Since(f.begun) > visit && w.order()[0] != f.from {
			break
		}
	}
	return nil
}

// tell raises the session's vector, and yields a change.
func (w *watch) tell(c Change, vector string) bool {
	if shown, err := crdt.ParseVector(vector); err == nil {
		w.session.saw(shown)
	}
	return w.yield(c, nil)
}
