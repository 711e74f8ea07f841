package writer_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// pin has topology.yaml keep keys in us, and waits until one of them can be written.
func (r *rig) pin(t *testing.T, write region.Write, pins region.Pins) {
	t.Helper()
	r.tracker.SetMembership(region.World{Regions: []string{"us"}, Digest: "pinned", Pins: pins})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := r.writer.Do(t.Context(), write); err != nil {
			return err.Error()
		}
		return ""
	})
}

// A region with another topology.yaml writes keys that stay in us: neither its log nor its snapshot changes the records of us.
func TestPins_OthersCannotChangeARecord(t *testing.T) {
	donor, r := newDonor(t), newRig(t, nil)
	r.pin(t, incr("a"), region.Pins{"a": "us", "b": "us"})
	for _, key := range []string{"a", "b"} {
		if _, err := r.writer.Do(t.Context(), incr(key)); err != nil {
			t.Fatal(err)
		}
	}
	for _, w := range []region.Write{
		{Op: region.AddTag, Key: "a", Member: "t"}, {Op: region.PatchPrefs, Key: "a", Fields: []region.Field{{Name: "f", Value: "1"}}},
	} {
		if _, err := r.writer.Do(t.Context(), w); err != nil {
			t.Fatal(err)
		}
	}
	deliver(t, donor.writer, r.log(t, us)...) // so that it lacks what it has applied
	deliver(t, r.writer, newRemote("eu").entry(nil))
	if err := r.join(t, donor.snapshot(t)); err != nil {
		t.Fatal(err)
	}
	if a, b := r.counter(t, "a"), r.counter(t, "b"); a != "2" || b != "1" {
		t.Errorf("counters %s and %s, want 2 and 1", a, b)
	}
	if tags, err := r.store.Tags(t.Context(), "a"); len(tags) != 1 {
		t.Errorf("tags %v, %v", tags, err)
	}
	if fields, _, _, err := r.store.Prefs(t.Context(), "a"); len(fields) != 1 {
		t.Errorf("prefs %v, %v", fields, err)
	}
	r.wantBalanced(t)
}

// Keys that stayed here until now still do: no peer can store them, though topology.yaml no longer says so.
func TestPins_NoPeerStoresARecord(t *testing.T) {
	r := newRig(t, nil)
	r.pin(t, incr("a"), region.Pins{"a": "us"})
	r.tracker.SetMembership(region.World{Regions: []string{"us"}, Digest: "unpinned"})
	w := incr("a")
	w.AwaitsReplication = true
	if _, err := r.writer.Do(t.Context(), w); !errors.Is(err, region.ErrPeerAckOnPinnedKey) {
		t.Errorf("got %v", err)
	}
}

// With wall clocks a region can lose a write to its own clock. Consoles in other regions list conflicts.
func TestPins_ALostWriteIsOnlyCounted(t *testing.T) {
	var mu sync.Mutex
	back := time.Duration(0)
	r := newRig(t, func(c *writer.Config) {
		c.Clock = state.WallClock
		c.Now = func() time.Time {
			mu.Lock()
			defer mu.Unlock()
			return time.Now().Add(-back)
		}
	})
	put := func(key string) region.Write { return region.Write{Op: region.PutProfile, Key: key, Value: "1"} }
	r.pin(t, put("a"), region.Pins{"a": "us"})
	if _, err := r.writer.Do(t.Context(), put("b")); err != nil {
		t.Fatal(err)
	}
	mu.Lock()
	back = time.Hour
	mu.Unlock()
	for _, key := range []string{"a", "b"} {
		if _, err := r.writer.Do(t.Context(), put(key)); err != nil {
			t.Fatal(err)
		}
	}
	conflicts, _, err := r.store.Conflicts(t.Context(), region.ConflictFilter{}, 1<<62, 10)
	if err != nil || len(conflicts) != 1 || conflicts[0].Key != "b" {
		t.Errorf("%+v, %v", conflicts, err)
	}
	ledger, err := r.store.Ledger(t.Context())
	if err != nil || len(ledger) != 1 || ledger[0].ClockSkew != 2 {
		t.Errorf("%+v, %v", ledger, err)
	}
	r.wantBalanced(t)
}

// Each prefix that cannot be pinned is logged once, and a longer one of the same home needs no pin of its own.
func TestPins_EachPrefixHasItsReason(t *testing.T) {
	tier.Full(t)
	var log buffer
	r := newRig(t, func(c *writer.Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	for _, w := range []region.Write{incr("c"), {Op: region.PutProfile, Key: "d", Value: "1"}} {
		if _, err := r.writer.Do(t.Context(), w); err != nil {
			t.Fatal(err)
		}
	}
	r.pin(t, incr("a1"), region.Pins{"a": "us"})
	r.pin(t, incr("a1"), region.Pins{"a1": "us", "c": "us", "d": "us"})
	time.Sleep(2500 * time.Millisecond) // two ticks
	if n := strings.Count(log.String(), "cannot be pinned"); n != 2 {
		t.Errorf("%d lines:\n%s", n, log.String())
	}
	if _, err := r.writer.Do(t.Context(), incr("c")); err == nil || !strings.Contains(err.Error(), "counter has some") {
		t.Errorf("got %v", err)
	}
}

// topology.yaml gives keys to another region while this one takes up thousands of prefixes: it pins no more of them.
func TestPins_AChangeEndsTheTakingUp(t *testing.T) {
	t.Parallel()
	r := newRig(t, nil)
	believe := func(digest, home string, last region.Pins) {
		pins := maps.Clone(last)
		for i := range 5000 {
			pins[fmt.Sprintf("customer%d:", i)] = home
		}
		r.tracker.SetMembership(region.World{Regions: []string{"us"}, Digest: digest, Pins: pins})
	}
	db := r.sql(t)
	pinned := func() int64 { return number(t, db, "select count(*) from pin where prefix <> 'last:'") }
	believe("first", "us", region.Pins{})
	for pinned() == 0 {
		time.Sleep(time.Millisecond)
	}
	believe("second", "eu", region.Pins{"last:": "us"})
	r.write(t) // after what was under way
	before := pinned()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := r.writer.Do(t.Context(), incr("last:a")); err != nil {
			return err.Error()
		}
		return ""
	})
	if after := pinned(); after != before {
		t.Errorf("%d prefixes were pinned after the change, and %d before", after-before, before)
	}
}

// buffer is a bytes.Buffer that a log and a test share.
type buffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
