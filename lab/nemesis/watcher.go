package nemesis

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/feed"
)

// loggedWrite identifies a record and the log entry that changed it.
type loggedWrite struct {
	client.Ref
	region.Position
}

func (w loggedWrite) String() string {
	return fmt.Sprintf("%s %s, changed by entry %d of %s", w.Class, w.Key, w.Seq, w.Origin)
}

// writesRequiringNotification returns the acknowledged writes up to appliedVector that the change feed must deliver.
// Writes are identified by log position, so it skips regions that may roll back and reuse positions.
func writesRequiringNotification(h *history.History, appliedVector crdt.Vector, mayRollBack func(region string) bool) (writes []loggedWrite, err error) {
	for _, r := range h.Records {
		if r.Kind == workload.Read || r.Outcome != measure.OK || r.Class == workload.Handle || mayRollBack(r.ServedBy) || slices.ContainsFunc(r.BatchLines, workload.BatchLine.UsesHandle) {
			continue
		}
		lines, err := r.SplitBatch()
		if err != nil {
			return nil, err
		}
		at := logPositionOf(r)
		for _, l := range lines {
			if certainlyChangesRecord(l) && !mayHaveExpiredInFlight(l, h.StartedAt) && at.Seq > 0 && at.Seq <= appliedVector[at.Origin] {
				writes = append(writes, loggedWrite{client.Ref{Class: client.Class(l.Class.String()), Key: l.Key}, at})
			}
		}
	}
	return writes, nil
}

// certainlyChangesRecord reports whether the write r is known to have changed its record at a known log position. A
// removal may have been a no-op, and the response to a text edit may give a later position.
func certainlyChangesRecord(r history.Record) bool {
	if r.Kind == workload.Patch {
		return !bytes.Contains(r.RequestBody, []byte("null"))
	}
	return slices.Contains([]workload.OpKind{workload.Incr, workload.Decr, workload.Put, workload.AddTag, workload.Delete}, r.Kind)
}

// mayHaveExpiredInFlight reports whether the expiry of a write may have passed before its response. Such a write may change nothing.
func mayHaveExpiredInFlight(r history.Record, started time.Time) bool {
	expiry, err := time.Parse(time.RFC3339, r.Expires)
	return err == nil && expiry.Before(started.Add(time.Duration(r.EndNanos)+audit.DefaultMaxClockSkew))
}

// logPositionOf returns the log position of the write r, taken from the version vector in its response.
func logPositionOf(r history.Record) (at region.Position) {
	var response struct {
		Vector string `json:"version_vector"`
	}
	_ = json.Unmarshal(r.Response, &response) // gen/audit has already validated the body and its vector
	v, _ := crdt.ParseVector(response.Vector)
	for log, seq := range v {
		if log.Region == r.ServedBy && seq > 0 && log.Epoch > at.Origin.Epoch {
			at = region.Position{Origin: log, Seq: seq}
		}
	}
	return at
}

// watcher records the changes that one client of the feed has received. It is safe for concurrent use.
type watcher struct {
	name     string
	prefixes []string

	mu                 sync.Mutex
	lastEventID        string               // the ID of the last feed event received, from which the next connection resumes
	region             string               // the region that responded last
	regionSwitches     int                  // how often the responding region changed
	watchedLogRanges   []logRange           // the log ranges that the feed has covered; a new range begins whenever the feed starts over
	notifiedWrites     map[loggedWrite]bool // the writes that the feed has reported to this watcher
	unexpectedEventErr error
}

// logRange is a range of log entries that a change feed has delivered without a gap.
type logRange struct{ after, upTo crdt.Vector }

// newWatcher returns watcher number i. Even-numbered watchers watch all keys of the load, and odd-numbered ones a
// subset.
func newWatcher(i int) *watcher {
	w := &watcher{name: fmt.Sprint("watcher ", i), prefixes: []string{keyPrefix}, notifiedWrites: map[loggedWrite]bool{}}
	if i%2 == 1 {
		w.prefixes = []string{keyPrefix + "1", keyPrefix + "10", keyPrefix + "2", keyPrefix + "b"}
	}
	return w
}

func (w *watcher) resumeEventID() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lastEventID
}

func (w *watcher) recordAttempt(at client.Attempt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if at.Err == nil && at.Region != w.region {
		w.region, w.regionSwitches = at.Region, w.regionSwitches+1
	}
}

func (w *watcher) watches(key string) bool {
	return slices.ContainsFunc(w.prefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// recordChange records the feed event c. It returns an error if a correct feed could not have sent that event.
func (w *watcher) recordChange(c client.Change) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	whole, err := feed.ParseEventID(c.Version)
	switch {
	case err != nil, !c.Start && (len(w.watchedLogRanges) == 0 || !w.watches(c.Key)):
		w.unexpectedEventErr = cmp.Or(w.unexpectedEventErr, fmt.Errorf("%s of %q was sent %+v", w.name, w.prefixes, c))
		return w.unexpectedEventErr
	case c.Start:
		w.watchedLogRanges = append(w.watchedLogRanges, logRange{whole, whole.Clone()})
	default:
		w.watchedLogRanges[len(w.watchedLogRanges)-1].upTo.Join(whole)
		id, _ := crdt.ParseVector(c.Version) // ParseEventID has validated the version
		for log, seq := range id {
			w.notifiedWrites[loggedWrite{c.Ref, region.Position{Origin: log, Seq: seq}}] = true
		}
	}
	w.lastEventID = c.Version
	return nil
}

// watcherVerdict is the result of checking that one change feed client was notified of all writes.
type watcherVerdict struct {
	feedStats
	missedWrite  string // describes a write that the feed skipped
	pendingWrite string // describes a write that the feed may still deliver
}

// checkNotified verifies that the watcher was notified of each write. Writes that the feed skipped by starting over are
// exempt, because an application then rereads its data.
func (w *watcher) checkNotified(writes []loggedWrite) (v watcherVerdict) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.unexpectedEventErr != nil:
		return watcherVerdict{missedWrite: w.unexpectedEventErr.Error() + "."}
	case len(w.watchedLogRanges) == 0:
		return watcherVerdict{pendingWrite: w.name + " has never begun."}
	}
	v.regionSwitches, v.restarts = w.regionSwitches-1, len(w.watchedLogRanges)-1
	for _, x := range writes {
		passed := func(s logRange) bool { return s.after[x.Origin] < x.Seq && x.Seq <= s.upTo[x.Origin] }
		switch {
		case !w.watches(x.Key):
		case w.notifiedWrites[x]:
			v.changes++
		case slices.ContainsFunc(w.watchedLogRanges, passed):
			return watcherVerdict{missedWrite: fmt.Sprintf("%s has gone beyond %v, and was not notified of it.", w.name, x)}
		case x.Seq > w.watchedLogRanges[len(w.watchedLogRanges)-1].after[x.Origin]:
			v.pendingWrite = fmt.Sprintf("%s has stopped at %s, and was not notified of %v.", w.name, w.lastEventID, x)
		}
	}
	return v
}
