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

// write says that an entry has changed a record.
type write struct {
	client.Ref
	region.Position
}

func (w write) String() string {
	return fmt.Sprintf("%s %s, changed by entry %d of %s", w.Class, w.Key, w.Seq, w.Origin)
}

// certainWrites returns the acknowledged writes whose answers name their entries, as far as the regions have these. It leaves out
// those of forgetful regions, which may have used the number of an entry twice.
func certainWrites(h *history.History, applied crdt.Vector, forgetful func(region string) bool) (writes []write, err error) {
	for _, r := range h.Records {
		if r.Kind == workload.Read || r.Outcome != measure.OK || r.Class == workload.Handle || forgetful(r.By) || slices.ContainsFunc(r.Lines, workload.Line.Names) {
			continue
		}
		lines, err := r.Split()
		if err != nil {
			return nil, err
		}
		at := entryOf(r)
		for _, l := range lines {
			if alwaysChanges(l) && !mayBeDelayed(l, h.Started) && at.Seq > 0 && at.Seq <= applied[at.Origin] {
				writes = append(writes, write{client.Ref{Class: client.Class(l.Class.String()), Key: l.Key}, at})
			}
		}
	}
	return writes, nil
}

// alwaysChanges is false for a removal, which may find nothing, and for an edit of a text, whose answer may name a later entry.
func alwaysChanges(r history.Record) bool {
	if r.Kind == workload.Patch {
		return !bytes.Contains(r.Arg, []byte("null"))
	}
	return slices.Contains([]workload.Kind{workload.Incr, workload.Decr, workload.Put, workload.Add, workload.Delete}, r.Kind)
}

// mayBeDelayed reports whether the expiry of a write may have passed before its response. Such a write may change nothing.
func mayBeDelayed(r history.Record, started time.Time) bool {
	expiry, err := time.Parse(time.RFC3339, r.Expires)
	return err == nil && expiry.Before(started.Add(time.Duration(r.End)+audit.UsualSkew))
}

// entryOf is the last entry of the answering region in the vector of an answer.
func entryOf(r history.Record) (at region.Position) {
	var answer struct {
		Vector string `json:"version_vector"`
	}
	_ = json.Unmarshal(r.Answer, &answer) // the judge of the history has read both
	v, _ := crdt.ParseVector(answer.Vector)
	for log, seq := range v {
		if log.Region == r.By && seq > 0 && log.Epoch > at.Origin.Epoch {
			at = region.Position{Origin: log, Seq: seq}
		}
	}
	return at
}

// watcher is the record of one. It is safe for concurrent use.
type watcher struct {
	name     string
	prefixes []string

	mu     sync.Mutex
	last   string         // the version to go on after
	region string         // that answered last
	moves  int            // to another one
	spans  []span         // one for each Start
	told   map[write]bool // for each change, with each entry at which its id ends
	odd    error
}

// span is the entries that a watcher has gone through since a Start.
type span struct{ after, upTo crdt.Vector }

// newWatcher watches all keys of the load, or every other one some of them.
func newWatcher(i int) *watcher {
	w := &watcher{name: fmt.Sprint("watcher ", i), prefixes: []string{keyPrefix}, told: map[write]bool{}}
	if i%2 == 1 {
		w.prefixes = []string{keyPrefix + "1", keyPrefix + "10", keyPrefix + "2", keyPrefix + "b"}
	}
	return w
}

func (w *watcher) version() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last
}

func (w *watcher) asked(at client.Attempt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if at.Err == nil && at.Region != w.region {
		w.region, w.moves = at.Region, w.moves+1
	}
}

func (w *watcher) wants(key string) bool {
	return slices.ContainsFunc(w.prefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// note records a change, or returns why no feed may send it.
func (w *watcher) note(c client.Change) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	whole, err := feed.ParseID(c.Version)
	switch {
	case err != nil, !c.Start && (len(w.spans) == 0 || !w.wants(c.Key)):
		w.odd = cmp.Or(w.odd, fmt.Errorf("%s of %q was sent %+v", w.name, w.prefixes, c))
		return w.odd
	case c.Start:
		w.spans = append(w.spans, span{whole, whole.Clone()})
	default:
		w.spans[len(w.spans)-1].upTo.Join(whole)
		id, _ := crdt.ParseVector(c.Version) // ParseID has read it
		for log, seq := range id {
			w.told[write{c.Ref, region.Position{Origin: log, Seq: seq}}] = true
		}
	}
	w.last = c.Version
	return nil
}

// verdict is what the record of a watcher says.
type verdict struct {
	watched
	missed  string // a write that it has gone beyond without being told
	awaited string // one that it may still be told of
}

// judge wants the watcher to be told of each write after a Start, up to the last id before the next Start. What comes between, an
// application reads at that Start.
func (w *watcher) judge(writes []write) (v verdict) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.odd != nil:
		return verdict{missed: w.odd.Error() + "."}
	case len(w.spans) == 0:
		return verdict{awaited: w.name + " has never begun."}
	}
	v.moves, v.restarts = w.moves-1, len(w.spans)-1
	for _, x := range writes {
		passed := func(s span) bool { return s.after[x.Origin] < x.Seq && x.Seq <= s.upTo[x.Origin] }
		switch {
		case !w.wants(x.Key):
		case w.told[x]:
			v.changes++
		case slices.ContainsFunc(w.spans, passed):
			return verdict{missed: fmt.Sprintf("%s has gone beyond %v, and was not told of it.", w.name, x)}
		case x.Seq > w.spans[len(w.spans)-1].after[x.Origin]:
			v.awaited = fmt.Sprintf("%s has stopped at %s, and was not told of %v.", w.name, w.last, x)
		}
	}
	return v
}
