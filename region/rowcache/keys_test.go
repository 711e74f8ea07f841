package rowcache

import (
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A key that is there is never taken for one that is not, however many come; of the others few
// are taken for ones that are.
func TestKeySet(t *testing.T) {
	tier.WithoutRaceDetector(t)
	const n = 10 * initialFilterCapacity
	k := keyFilter{scanComplete: true}
	for i := range n {
		k.add(fmt.Sprint(i))
	}
	mistakes := 0
	for i := range n {
		if k.knownAbsent(fmt.Sprint(i)) {
			t.Fatalf("key %d is taken for absent", i)
		}
		if !k.knownAbsent(fmt.Sprint("other", i)) {
			mistakes++
		}
	}
	if most := n / 500; mistakes > most {
		t.Errorf("%d of %d others are taken for keys that are there, want %d at most", mistakes, n, most)
	}
	if len(k.filters) != 4 {
		t.Errorf("%d filters, want 4", len(k.filters))
	}
}

// Keys that come and go, as those of sessions do, take no more memory in time.
func TestKeySet_BeginsAnewWhenMostAreDeleted(t *testing.T) {
	k := keyFilter{}
	for i := range 20 * initialFilterCapacity {
		k.scanComplete = true // as after the table's keys were read
		k.add(fmt.Sprint(i))
		if k.recordDeletion(); len(k.filters) > 2 {
			t.Fatalf("%d filters after %d keys, of which none is left", len(k.filters), i)
		}
	}
}

func TestKeyScan_HasNoEffectAfterTheCacheWasCleared(t *testing.T) {
	c := newShared()
	old := c.Profile.BeginKeyScan()
	if c.Profile.BeginKeyScan() != nil {
		t.Error("two scans run at once")
	}
	c.Clear()
	c.EnableReaders(nil)
	current := c.Profile.BeginKeyScan()
	if old.Add(nil, true); old.IsCurrent() || c.Profile.Has("k") {
		t.Error("the scan of an earlier session has completed the filter")
	}
	current.Reserve(3 * initialFilterCapacity)
	for i := range 4 * initialFilterCapacity {
		current.Add([]string{fmt.Sprint(i)}, true)
	}
	if n := len(c.Profile.existingKeys.filters); n != 1 || !c.Profile.Has("k") {
		t.Errorf("a filter of the estimated size has %d parts, and knows that k is absent: %t", n, c.Profile.Has("k"))
	}
}
