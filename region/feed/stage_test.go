package feed

import (
	"context"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// stage is a feed on a simulated clock, whose writer and logs are the test. Package node has the tests with real ones.
type stage struct {
	*testing.T
	*Feed
	applied crdt.Vector

	mu    sync.Mutex
	logs  map[crdt.Origin][]region.EncodedEntry
	reads int
}

func play(t *testing.T, test func(*stage)) {
	synctest.Test(t, func(t *testing.T) {
		s := &stage{T: t, applied: crdt.Vector{origin("us"): 0}, logs: map[crdt.Origin][]region.EncodedEntry{}}
		s.Feed = New(Config{ReadLog: s.log, Positions: whole{}})
		s.Publish(s.applied, nil)
		test(s)
	})
}

// whole shortens no vector.
type whole struct{}

func (whole) WithoutLostEntries(v crdt.Vector) crdt.Vector { return v }
func (whole) ShortenVector(v crdt.Vector) crdt.Vector      { return v }
func (whole) ExpandVector(v crdt.Vector) crdt.Vector       { return v }

func origin(name string) crdt.Origin {
	log, _ := crdt.ParseOrigin(name)
	return log
}

func (s *stage) log(_ context.Context, log crdt.Origin, from uint64, _ int) ([]region.EncodedEntry, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reads++
	i := slices.IndexFunc(s.logs[log], func(r region.EncodedEntry) bool { return r.Seq == from })
	if i < 0 {
		return nil, region.ErrTrimmed
	}
	return s.logs[log][i:min(i+3, len(s.logs[log]))], nil
}

// apply has the region apply an entry with these events, and does not publish it.
func (s *stage) apply(log string, events ...region.Event) *region.Entry {
	e := &region.Entry{Origin: origin(log), Seq: s.applied[origin(log)] + 1, Deps: s.applied, FirstOrdinal: 1, Events: events}
	e.Encode(nil, region.Checksum{})
	s.applied = s.applied.Clone()
	s.applied[e.Origin] = e.Seq
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logs[e.Origin] = append(s.logs[e.Origin], region.EncodedEntry{Seq: e.Seq, Payload: e.Payload})
	return e
}

// write commits an entry that changes counters.
func (s *stage) write(log string, keys ...string) {
	var events []region.Event
	for _, key := range keys {
		events = append(events, region.Event{Kind: region.CounterSet, Key: key})
	}
	s.commit(s.apply(log, events...))
}

func (s *stage) commit(entries ...*region.Entry) {
	s.Publish(s.applied, entries)
	synctest.Wait()
}

// join moves a log on without entries, as a snapshot does.
func (s *stage) join(log string, seq uint64) {
	s.applied = s.applied.Clone()
	s.applied[origin(log)] = seq
	s.commit()
}

func (s *stage) wantEnded(why endReason, n float64) {
	s.Helper()
	if got := testutil.ToFloat64(s.metrics.feedsEnded.WithLabelValues(string(why))); got != n {
		s.Errorf("%v feeds have ended as %s, want %v", got, why, n)
	}
}

// reader is the client of a watcher.
type reader struct {
	*testing.T
	stall   chan struct{} // a write waits while it holds a value
	refusal error

	mu    sync.Mutex
	text  strings.Builder
	ended bool
}

func (s *stage) watch(after string, prefixes ...string) *reader {
	s.Helper()
	r, err := s.try(after, prefixes...)
	if err != nil {
		s.Fatal(err)
	}
	return r
}

func (s *stage) try(after string, prefixes ...string) (*reader, error) {
	w, r := s.Watch(prefixes), &reader{T: s.T, stall: make(chan struct{}, 1)}
	if sent, _ := ParseEventID(after); after != "" {
		if err := w.Resume(s.Context(), sent); err != nil {
			w.Close()
			return nil, err
		}
	}
	go func() {
		defer w.Close()
		_ = w.Send(s.Context(), r, []byte("{}"), r.check)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.ended = true
	}()
	synctest.Wait()
	return r, nil
}

func (r *reader) check() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.refusal
}

func (r *reader) Write(p []byte) (int, error) {
	select {
	case r.stall <- struct{}{}:
		<-r.stall
	case <-r.Context().Done():
		return 0, io.ErrClosedPipe
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.Write(p)
}

// got returns the events since the last call, as key@id, and then "end" if the feed has ended.
func (r *reader) got() (events []string) {
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	for e, err := range request.Events(strings.NewReader(r.text.String())) {
		var change struct{ Key string }
		if _ = json.Unmarshal([]byte(e.Data), &change); err == nil {
			events = append(events, e.Name+change.Key+"@"+e.ID)
		}
	}
	if r.text.Reset(); r.ended {
		events = append(events, "end")
	}
	return events
}

func (r *reader) want(events string) {
	r.Helper()
	if got := strings.Join(r.got(), " "); got != events {
		r.Errorf("the watcher got %q, want %q", got, events)
	}
}
