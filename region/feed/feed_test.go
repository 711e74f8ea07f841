package feed

import (
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

func TestFeed_ReportsEachKeyUnderThePrefixesOnce(t *testing.T) {
	play(t, func(s *stage) {
		some, all, none := s.watch("", "cart:4", "cart:42", "cart:4", "z"), s.watch(""), s.watch("", "cart:421")
		s.write("us", "cart:42", "cart:5", "z", "cart:42", "cart:")
		s.write("eu.2", "cart:4")
		some.want("start@us=0 cart:42@us=01 z@us=1 cart:4@eu=2.1,us=1")
		all.want("start@us=0 cart:@us=01 cart:42@us=01 cart:5@us=01 z@us=1 cart:4@eu=2.1,us=1")
		none.want("start@us=0")
	})
}

func TestFeed_ReportsWhatAReadCanShow(t *testing.T) {
	play(t, func(s *stage) {
		all, accented := s.watch(""), s.watch("", "e\u0301")
		e := s.apply("us",
			region.Event{Kind: region.HandleReserve, Key: "reserved"}, region.Event{Kind: region.PinnedPlaceholder, RecordClass: region.Profile},
			region.Event{Kind: region.HandleSet, Key: "\u00e9va"}, region.Event{Kind: region.CounterSet, Key: "\u00e9clair"},
			region.Event{Kind: region.ErasureStep, Key: "erasure", Erasure: &region.Erasure{}})
		e.PinnedRecords = []region.Ref{{Class: region.Profile, Key: "gdpr:1"}}
		s.commit(e)
		all.want("start@us=0 gdpr:1@us=01 \u00e9clair@us=01 \u00e9va@us=1")
		accented.want("start@us=0 \u00e9va@us=1")
	})
}

// The entries of one commit have ids of their own, or a watcher that is cut off between them would miss the later ones.
func TestFeed_ResumesAfterEachEvent(t *testing.T) {
	play(t, func(s *stage) {
		live, counter := s.watch(""), func(key string) region.Event { return region.Event{Kind: region.CounterSet, Key: key} }
		s.commit(s.apply("eu.2", counter("a"), counter("b")), s.apply("us", counter("c")))
		live.want("start@us=0 a@eu=2.01,us=0 b@eu=2.1,us=0 c@eu=2.1,us=1")
		s.watch("eu=2.01,us=0").want("@eu=2.0,us=0 a@eu=2.01,us=0 b@eu=2.1,us=0 c@eu=2.1,us=1 @eu=2.1,us=1")
		s.watch("eu=2.1,us=0").want("@eu=2.1,us=0 c@eu=2.1,us=1 @eu=2.1,us=1")
		s.watch("eu=2.1,us=1").want("@eu=2.1,us=1")
	})
}

func TestFeed_GoesOnFromAVectorThatIsAhead(t *testing.T) {
	play(t, func(s *stage) {
		s.write("us", "a")
		r := s.watch("ap=7,us=0")
		s.write("ap", "b")
		r.want("@us=0 a@us=1 @us=1 b@ap=1,us=1")
	})
}

func TestFeed_HeartbeatsMoveTheVectorAndCheckTheWatcher(t *testing.T) {
	play(t, func(s *stage) {
		r := s.watch("", "quiet")
		s.write("us", "a")
		time.Sleep(5 * time.Second)
		r.want("start@us=0 @us=1")
		r.mu.Lock()
		r.refusal = errors.New("revoked")
		r.mu.Unlock()
		time.Sleep(5 * time.Second)
		r.want("end")
		s.wantEnded(endAccessRevoked, 1)
	})
}

func TestFeed_EndsWhenPositionsChangeWithoutEntries(t *testing.T) {
	for name, seq := range map[string]uint64{"a snapshot is installed": 9, "an older database is restored": 1} {
		t.Run(name, func(t *testing.T) {
			play(t, func(s *stage) {
				r := s.watch("", "a", "b")
				s.write("eu", "a")
				s.write("eu", "other")
				s.join("us.2", 0) // a new log has no entries yet
				s.join("eu", seq)
				r.want("start@us=0 a@eu=1,us=0 @eu=2,us=0,us=2.0 end")
				s.wantEnded(endEntriesSkipped, 1)
			})
		})
	}
}

func TestFeed_DoesNotResumeOverAHoleInALog(t *testing.T) {
	play(t, func(s *stage) {
		s.write("eu", "a")
		s.join("eu", 5)
		s.write("eu", "b")
		s.watch("eu=0").want("@eu=0,us=0 a@eu=1,us=0 @eu=1,us=0 end")
		if _, err := s.try("eu=1"); !errors.Is(err, region.ErrTrimmed) {
			t.Errorf("it resumes before the hole: %v", err)
		}
		s.watch("eu=5").want("@eu=5,us=0 b@eu=6,us=0 @eu=6,us=0")
	})
}

func TestFeed_CutsOffASlowReader(t *testing.T) {
	many := []string{"a2"}
	for i := range maxBacklogKeys {
		many = append(many, fmt.Sprint(i))
	}
	for name, fill := range map[string]func(*stage){
		"too much": func(s *stage) { s.write("us", many...) },
		"too old":  func(s *stage) { s.write("us", "a2"); time.Sleep(maxBacklogAge + time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(s *stage) {
				r, fast := s.watch("", "a"), s.watch("", "a3")
				r.stall <- struct{}{}
				s.write("us", "a1")
				fill(s)
				fast.got()
				s.write("us", "a3")
				fast.want("a3@us=3")
				s.wantEnded(endTooSlow, 1)
				<-r.stall
				r.want("start@us=0 a1@us=1 end")
				s.watch("us=1", "a").want("@us=1 a2@us=2 a3@us=3 @us=3")
			})
		})
	}
}

// Even if nothing is dispatched, the writer goes on, the queue is bounded, and no watcher goes beyond what was dropped.
func TestFeed_NeverHoldsUpTheWriter(t *testing.T) {
	play(t, func(s *stage) {
		r := s.watch("")
		s.Feed.mu.Lock()
		for seq := range uint64(10) {
			s.Publish(crdt.Vector{origin("us"): seq + 1}, []*region.Entry{{Origin: origin("us"), Seq: seq + 1, Events: make([]region.Event, maxQueuedEvents/4)}})
		}
		if s.queuedEventCount > maxQueuedEvents {
			t.Errorf("%d events are queued", s.queuedEventCount)
		}
		s.Feed.mu.Unlock()
		r.want("start@us=0 @us=0 end")
	})
}

func TestFeed_WatchersShareWhatIsReadAndKeepNothing(t *testing.T) {
	play(t, func(s *stage) {
		for i := range 9 {
			s.write("us", fmt.Sprint("k", i+1))
		}
		for i := range 9 {
			s.watch("us=0", fmt.Sprint("k", i+1)).want(fmt.Sprintf("@us=0 k%d@us=%[1]d @us=9", i+1))
		}
		if s.reads != 3 {
			t.Errorf("the log was read %d times, want once for each 3 entries", s.reads)
		}
		s.logs = nil
		time.Sleep(pageTTL + time.Millisecond)
		if _, err := s.try("us=0"); !errors.Is(err, region.ErrTrimmed) {
			t.Errorf("entries that the log has lost are still sent: %v", err)
		}
	})
}

func TestIndex_FindsOnlyTheWatchersOfAKey(t *testing.T) {
	x, watchers := newPrefixIndex(), map[*Watcher]string{}
	for _, prefix := range []string{"", "u", "user:1", "user:1", "user:10", "user:100", "user:2"} {
		w := &Watcher{filter: newKeyFilter([]string{prefix})}
		x.add(w)
		watchers[w] = prefix
	}
	found := map[string]int{}
	for w := range x.watchersOf("user:10") {
		found[watchers[w]]++
	}
	if want := map[string]int{"": 1, "u": 1, "user:1": 2, "user:10": 1}; !maps.Equal(found, want) {
		t.Errorf("found %v, want %v", found, want)
	}
	for w := range watchers {
		x.remove(w)
	}
	if len(x.byPrefix) > 0 {
		t.Errorf("the index keeps %v", x.byPrefix)
	}
}

// Both ids of an entry are the same vector. Only the last one resumes beyond the entry.
func FuzzIDs(f *testing.F) {
	for _, seed := range []string{"us=1", "aus=10,us=10", "eu=2.20,us=2,us=2.2", "us=1,us=10.1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, _ = ParseEventID(text)
		v, _ := crdt.ParseVector(text)
		for log, seq := range v {
			if seq == 0 {
				continue
			}
			ids, before := newEntryEventIDs(v, log, seq), v.Clone()
			before[log]--
			shown, _ := crdt.ParseVector(ids.nonFinalEventID)
			partial, _ := ParseEventID(ids.nonFinalEventID)
			last, _ := ParseEventID(ids.finalEventID)
			if !maps.Equal(shown, v) || !maps.Equal(partial, before) || !maps.Equal(last, v) {
				t.Errorf("entry %d of %s in %s has the ids %+v, which resume after %s and %s", seq, log, v, ids, partial, last)
			}
		}
	})
}
