package region_test

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

func TestKind_EveryClassHasOne(t *testing.T) {
	has := map[region.Class]bool{}
	for _, k := range kinds {
		if k != region.PinnedPlaceholder {
			has[k.Class()] = true
		}
	}
	for _, c := range region.Classes() {
		if !has[c] {
			t.Errorf("no event changes %s", c)
		}
	}
}

func TestOp_ClassIsThatOfItsRoute(t *testing.T) {
	for op, want := range map[region.Op]region.Class{
		region.PutProfile:    region.Profile,
		region.IncrCounter:   region.Counter,
		region.AddTag:        region.Tags,
		region.RemoveTag:     region.Tags,
		region.PatchPrefs:    region.Prefs,
		region.ClaimHandle:   region.Handle,
		region.ReleaseHandle: region.Handle,
		region.SpliceText:    region.Text,
	} {
		if got := op.Class(); got != want {
			t.Errorf("op %d changes %s, want %s", op, got, want)
		}
	}
}

func TestClass_Names(t *testing.T) {
	for i, want := range []string{"profile", "counter", "tags", "prefs", "handle", "text"} {
		if c := region.Class(i + 1); c.String() != want {
			t.Errorf("class %d is %q, want %q", c, c, want)
		}
	}
}

func TestClasses_AreThoseWithAFormatAndAnOp(t *testing.T) {
	written := map[region.Class]bool{}
	for op := range region.Op(255) {
		written[op.Class()] = op.Class() != 0
	}
	for c := range region.Class(255) {
		listed := slices.Contains(region.Classes(), c) || c == region.Erasures
		if listed != (c.MinFormat() > 0) || listed != written[c] || c.MinFormat() > format.Newest {
			t.Errorf("class %d: listed %t, has an op %t, format %d of %d", c, listed, written[c], c.MinFormat(), format.Newest)
		}
	}
}
