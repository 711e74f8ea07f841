package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	mathrand "math/rand/v2"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
)

// Change reports that a record was written or deleted. Read the record to get its new state.
type Change struct {
	Ref
	// Start means that any watched record may have changed, so the application must read all of them again. Ref is then
	// empty.
	Start bool
	// Version can be passed to WatchAfter to resume after this change.
	Version string
}

// Watch yields the changes of the records whose keys have one of up to 100 prefixes, or of all records if no prefix is
// given. Each change is delivered at least once. A later read in the same session sees the change, in any region.
//
// The first Change has Start set, which asks the application to read all watched records. When a connection ends, Watch
// resumes from its position at any address, and prefers a region that has all that the session has seen. Start is set
// again if no region still has the logs from that position.
//
// Changes of keys that are pinned to a region are reported only by that region. Watch therefore prefers that region,
// and sets Start on each new connection to it. If watched keys are pinned to several regions, Watch follows only one.
//
// The iteration ends without an error when ctx ends. It ends with an error after a refusal such as ErrUnauthorized, or
// if no address responds to the first request within Config.Timeout. Later connection failures are reported only to
// Config.Observe.
func (s *Session) Watch(ctx context.Context, prefixes ...string) iter.Seq2[Change, error] {
	return s.WatchAfter(ctx, "", prefixes...)
}

// WatchAfter is like Watch, but resumes after version, which is the Version of a Change or a Record. The first Change
// has Start set only if changes may have been missed.
func (s *Session) WatchAfter(ctx context.Context, version string, prefixes ...string) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		w := &watchState{session: s, prefixes: prefixes, lastEventID: version, yield: yield}
		if err := w.run(ctx); !errors.Is(err, errIterationStopped) && ctx.Err() == nil {
			yield(Change{}, err)
		}
	}
}

// errIterationStopped means that the caller has broken out of its range loop.
var errIterationStopped = errors.New("the caller has stopped")

// watchState is the state of one Watch iteration, across any number of connections.
type watchState struct {
	session  *Session
	prefixes []string
	yield    func(Change, error) bool

	lastEventID      string   // the id of the last event; "" if there is none
	pinnedKeyRegions []string // the regions to which some of the watched keys are pinned
}

// run follows the feed, reconnecting with backoff, until ctx ends or an error is permanent.
func (w *watchState) run(ctx context.Context) error {
	deadline, served := time.Now().Add(w.session.client.cfg.Timeout), false
	for pause := minBackoff; ; pause = min(2*pause, maxBackoff) {
		f, final, err := w.connect(ctx, w.session.Seen())
		switch {
		case final, err != nil && !served && time.Now().After(deadline):
			return err
		case err == nil:
			begun := time.Now()
			if err := w.followFeed(f); err != nil {
				return err
			}
			if served = true; time.Since(begun) > maxBackoff {
				pause = minBackoff
			}
		}
		if !poll.Sleep(ctx, pause/2+mathrand.N(pause/2)) {
			return ctx.Err()
		}
	}
}

// followFeed yields the changes from the feed connection until it ends, and then closes it.
func (w *watchState) followFeed(f *feedConn) error {
	defer f.close()
	if w.lastEventID != "" && f.servesPinnedKeys && !w.emit(Change{Start: true, Version: w.lastEventID}, f.initialVersionVector) {
		return errIterationStopped
	}
	for e, err := range request.Events(f) {
		if err != nil || f.ctx.Err() != nil {
			break
		}
		change := Change{Start: e.Name == "start", Version: e.ID}
		if e.Name == "" && e.Data != "" {
			if err := json.Unmarshal([]byte(e.Data), &change.Ref); err != nil {
				return fmt.Errorf("read an event of %s: %w", f.endpoint.address, err)
			}
		}
		if (change.Start || change.Key != "") && !w.emit(change, e.ID) {
			return errIterationStopped
		}
		if e.ID != "" {
			w.lastEventID = e.ID
		}
		if e.Data == "" && time.Since(f.openedAt) > failbackAfter && w.orderedEndpoints()[0] != f.endpoint {
			break
		}
	}
	return nil
}

// emit merges the version vector into the session and yields the change. It reports whether the caller wants more
// changes.
func (w *watchState) emit(c Change, vector string) bool {
	w.session.mergeVector(vector)
	return w.yield(c, nil)
}
