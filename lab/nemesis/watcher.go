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

// write identifies a record and the log entry that changed it.
type write struct {
	client.Ref
	region.Position
}

func (w write) String() string {
	return fmt.Sprintf("%s %s, changed by entry %d of %s", w.Class, w.Key, w.Seq, w.Origin)
}

// certainWrites returns the acknowledged writes that the change feed must deliver. A write qualifies if its response
// identifies its log entry, and the version vector applied includes that entry. Regions for which mayRollBack is true
// are skipped, because they may have reused a sequence number.
func certainWrites(h *history.History, applied crdt.Vector, mayRollBack func(region string) bool) (writes []write, err error) {
	for _, r := range h.Records {
		if r.Kind == workload.Read || r.Outcome != measure.OK || r.Class == workload.Handle || mayRollBack(r.ServedBy) || slices.ContainsFunc(r.BatchLines, workload.BatchLine.UsesHandle) {
			continue
		}
		lines, err := r.SplitBatch()
		if err != nil {
			return nil, err
		}
		at := entryOf(r)
		for _, l := range lines {
			if alwaysChanges(l) && !mayBeDelayed(l, h.StartedAt) && at.Seq > 0 && at.Seq <= applied[at.Origin] {
				writes = append(writes, write{client.Ref{Class: client.Class(l.Class.String()), Key: l.Key}, at})
			}
		}
	}
	return writes, nil
}

// alwaysChanges reports whether the write r certainly changed its record, in the log entry that its response names.
// Removals do not qualify, because there may be nothing to remove. Nor do text edits, whose response may name a later
// entry.
func alwaysChanges(r history.Record) bool {
	if r.Kind == workload.Patch {
		return !bytes.Contains(r.RequestBody, []byte("null"))
	}
	return slices.Contains([]workload.OpKind{workload.Incr, workload.Decr, workload.Put, workload.AddTag, workload.Delete}, r.Kind)
}

// mayBeDelayed reports whether the expiry of a write may have passed before its response. Such a write may change nothing.
func mayBeDelayed(r history.Record, started time.Time) bool {
	expiry, err := time.Parse(time.RFC3339, r.Expires)
	return err == nil && expiry.Before(started.Add(time.Duration(r.EndNanos)+audit.UsualSkew))
}

// entryOf returns the log position of the write r. That is the serving region's own newest position in the version
// vector of the response.
func entryOf(r history.Record) (at region.Position) {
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

	mu          sync.Mutex
	lastVersion string         // the ID of the last feed event received, from which the next connection resumes
	region      string         // the region that responded last
	moves       int            // how often the responding region changed
	spans       []span         // the log ranges that the feed has covered; a new range begins whenever the feed starts over
	notified    map[write]bool // delivered changes; an event's ID is a version vector, so each is stored once per component
	unexpected  error
}

// span is the range of log entries that a watcher's change feed has covered since the feed last started over (a Start
// event).
type span struct{ after, upTo crdt.Vector }

// newWatcher returns watcher number i. Even-numbered watchers watch all keys of the load, and odd-numbered ones a
// subset.
func newWatcher(i int) *watcher {
	w := &watcher{name: fmt.Sprint("watcher ", i), prefixes: []string{keyPrefix}, notified: map[write]bool{}}
	if i%2 == 1 {
		w.prefixes = []string{keyPrefix + "1", keyPrefix + "10", keyPrefix + "2", keyPrefix + "b"}
	}
	return w
}

func (w *watcher) version() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lastVersion
}

func (w *watcher) recordAttempt(at client.Attempt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if at.Err == nil && at.Region != w.region {
		w.region, w.moves = at.Region, w.moves+1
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
	case err != nil, !c.Start && (len(w.spans) == 0 || !w.watches(c.Key)):
		w.unexpected = cmp.Or(w.unexpected, fmt.Errorf("%s of %q was sent %+v", w.name, w.prefixes, c))
		return w.unexpected
	case c.Start:
		w.spans = append(w.spans, span{whole, whole.Clone()})
	default:
		w.spans[len(w.spans)-1].upTo.Join(whole)
		id, _ := crdt.ParseVector(c.Version) // ParseEventID has validated the version
		for log, seq := range id {
			w.notified[write{c.Ref, region.Position{Origin: log, Seq: seq}}] = true
		}
	}
	w.lastVersion = c.Version
	return nil
}

// verdict is the result of checking that one change feed client was notified of all writes.
type verdict struct {
	feedStats
	missed  string // describes a write that the feed skipped
	awaited string // describes a write that the feed may still deliver
}

// check verifies that the watcher was notified of each write in the log ranges that its feed has covered. Writes
// between those ranges need no notification: the feed then starts over with a Start event, at which an application
// rereads its data.
func (w *watcher) check(writes []write) (v verdict) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.unexpected != nil:
		return verdict{missed: w.unexpected.Error() + "."}
	case len(w.spans) == 0:
		return verdict{awaited: w.name + " has never begun."}
	}
	v.moves, v.restarts = w.moves-1, len(w.spans)-1
	for _, x := range writes {
		passed := func(s span) bool { return s.after[x.Origin] < x.Seq && x.Seq <= s.upTo[x.Origin] }
		switch {
		case !w.watches(x.Key):
		case w.notified[x]:
			v.changes++
		case slices.ContainsFunc(w.spans, passed):
			return verdict{missed: fmt.Sprintf("%s has gone beyond %v, and was not notified of it.", w.name, x)}
		case x.Seq > w.spans[len(w.spans)-1].after[x.Origin]:
			v.awaited = fmt.Sprintf("%s has stopped at %s, and was not notified of %v.", w.name, w.lastVersion, x)
		}
	}
	return v
}
