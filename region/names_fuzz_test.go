package region_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A name that is accepted means the same when it is written again. A pin holds for each spelling of its prefix.
func FuzzNames(f *testing.F) {
	for _, name := range []string{"us.2", "us-17", "us.3-4294967295", "000102030405060708090a0b0c0d0E0F", "e\u200d\u0301:", "\u05d0\ufe0f"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		if log, err := crdt.ParseOrigin(name); err == nil && log.String() != name {
			t.Errorf("the log %q becomes %q", name, log)
		}
		if id, err := region.ParseConflictID(name); err == nil {
			if again, err := region.ParseConflictID(id.String()); again != id || id.Number < 1 {
				t.Errorf("the conflict %q is %+v, and becomes %+v: %v", name, id.Number, again, err)
			}
		}
		if sum := (region.Checksum{}); sum.UnmarshalText([]byte(name)) == nil && sum.String() != strings.ToLower(name) {
			t.Errorf("the checksum %q becomes %q", name, sum)
		}
		if folded := region.NormalizeHandleName(name); region.NormalizeHandleName(folded) != folded || (folded == "") != (name == "") {
			t.Errorf("the handle %q becomes %q, and then %q", name, folded, region.NormalizeHandleName(folded))
		}
		if prefix, home := (region.Pins{"é:": "eu"}).Find(name); !strings.HasPrefix(name, prefix) || (home != "") != (strings.HasPrefix(name, "é:") || strings.HasPrefix(name, "e\u0301:")) {
			t.Errorf("%q is pinned to %q, by the prefix %q", name, home, prefix)
		}
	})
}
