package state_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// The stories are written as those of TestExpiry_Properties. In the end us merges the log or the snapshot of ap.
func TestLostRecord_IsListedWhole(t *testing.T) {
	for name, c := range map[string]struct{ story, want string }{
		"an extension":                     {"0 ap +a@5, heal, 1 us expire@99, 6 ap +c", "a"},
		"an extension with a write":        {"0 ap +a@5, heal, 1 us +b@99, 6 ap +c", "ab"},
		"a write after a peer's extension": {"0 ap +a@5, heal, 1 eu expire@99, 2 us merge, 3 us +b, 6 ap +c", "ab"},
		"a later creation":                 {"0 ap +a@1, 2 ap +c@3, 4 us +b@99", "b"},
		"a later creation without a TTL":   {"0 ap +a@1, 4 us +b", "b"},
		"an extension that is overwritten": {"0 ap +a@5, heal, 1 us expire@99, 2 ap expire@6, 7 us read", "a"},
		"only a peer's extension":          {story: "0 us +a@5, heal, 1 eu expire@99, 2 us merge, 6 ap +c"},
		"an extension that has passed":     {story: "0 ap +a@5, heal, 1 us expire@7, 6 ap +c, 8 us read"},
		"an extension that was seen":       {story: "0 us +a@99, heal, 1 ap expire@2, 3 ap +c"},
		"an expiry that was extended":      {story: "0 us +b@99, 1 ap +a@3, 2 ap expire@50, 5 us read"},
		"a client's deletion":              {story: "0 ap +a@5, heal, 1 us expire@99, 2 ap delete"},
		"a write that adds nothing":        {story: "0 ap +a@5, heal, 1 us expire@99, 6 ap @50"},
	} {
		for _, seed := range []uint64{1, 3, 4} {
			for _, bySnapshot := range []bool{false, true} {
				h := newModelRun(t, seed, format.Newest)
				start, us := h.now, h.regions[2]
				for step := range strings.SplitSeq(c.story, ", ") {
					h.step(start, strings.Fields(step))
				}
				if bySnapshot {
					h.joinFrom(us, h.regions[0])
				}
				h.merge(us, h.logs[h.regions[0].origin][us.applied[h.regions[0].origin]:]...)
				var got string
				for _, lost := range wholeRecords(us.conflicts) {
					got += strings.Join(partNames(lost), "")
				}
				if got != c.want {
					t.Errorf("%s, %s, by snapshot %t: us lists %q, want %q", name, h.class, bySnapshot, got, c.want)
				}
			}
		}
	}
}

// wholeRecords returns the conflicts that hold a whole record.
func wholeRecords(all []state.Conflict) []state.Conflict {
	return slices.DeleteFunc(slices.Clone(all), func(c state.Conflict) bool {
		return !c.Winner.Null || c.Class == region.Prefs && !strings.HasPrefix(c.Reason(), region.ReasonExpired)
	})
}

// partNames returns the sorted fields, tags or characters of a lost record.
func partNames(c state.Conflict) (names []string) {
	var value any
	_ = json.Unmarshal([]byte(c.Loser.Value), &value) // An invalid value has no parts.
	switch value := value.(type) {
	case string:
		names = strings.Split(value, "")
	case []any:
		for _, tag := range value {
			names = append(names, tag.(string))
		}
	case map[string]any:
		for field := range value {
			names = append(names, field)
		}
	}
	slices.Sort(names)
	return names
}

// A wide record is listed up to the limits, however many narrow ones the same entry expires.
func TestLostRecord_HasASizeLimit(t *testing.T) {
	for _, c := range []struct {
		fields, bytes, want int
		reason              string
	}{{1000, 1, 1000, "expired"}, {1001, 1, 1000, "expired-truncated"}, {6, 60_000, 4, "expired-truncated"}} {
		w := newLifecycleWorld(t, 1)
		ap, us := w.regions[0], w.regions[2]
		var creations, extensions, recreations []region.Write
		for key := range 100 {
			patch := region.Write{Op: region.PatchPrefs, Key: fmt.Sprint(key), ExpiresAfter: time.Second}
			for len(patch.Fields) == 0 || key == 0 && len(patch.Fields) < c.fields {
				patch.Fields = append(patch.Fields, region.Field{Name: fmt.Sprint(len(patch.Fields)), Value: `"` + strings.Repeat("x", c.bytes/(1+1000*key)) + `"`})
			}
			creations = append(creations, patch)
			extensions = append(extensions, region.Write{Op: region.SetExpiry, RecordClass: region.Prefs, Key: patch.Key, Expires: region.NeverExpires})
			recreations = append(recreations, region.Write{Op: region.PatchPrefs, Key: patch.Key, Fields: patch.Fields[:1]})
		}
		w.do(ap, creations...)
		w.catchUp(us)
		w.do(us, extensions...)
		w.now = w.now.Add(time.Minute)
		w.do(ap, recreations...)
		if w.catchUp(us); len(us.conflicts) != 100 {
			t.Fatalf("%+v: us lists %d records, want 100", c, len(us.conflicts))
		}
		if wide := us.conflicts[0]; len(partNames(wide)) != c.want || wide.Reason() != c.reason {
			t.Errorf("%+v: us lists %d fields as %s", c, len(partNames(wide)), wide.Reason())
		}
	}
}

func TestRemoval_FromAnExpiredRecordKeepsItsExtension(t *testing.T) {
	for seed, removal := range map[uint64]region.Write{
		1: {Op: region.PatchPrefs, Key: "k", Fields: []region.Field{{Name: "a", Null: true}}, Expires: region.NeverExpires},
		3: {Op: region.RemoveTag, Key: "k", Member: "a", ExpiresAfter: time.Hour},
	} {
		h := newModelRun(t, seed, format.Newest)
		start, ap := h.now, h.regions[0]
		for step := range strings.SplitSeq("0 us +a@5, 0 us +b, heal, 1 us expire@99, 6 ap read", ", ") {
			h.step(start, strings.Fields(step))
		}
		results, errs := h.mergeAndDo(ap, nil, removal)
		if r := results[0]; errs[0] != nil || r.Changed || r.Expires != "" || r.Position.Seq == 0 || h.summary(ap, start) != "" {
			t.Errorf("%s: the removal returns %+v, %v, and ap shows %q", h.class, r, errs[0], h.summary(ap, start))
		}
		for _, k := range h.regions {
			if h.catchUp(k); h.summary(k, start) != "b@99" || len(k.conflicts) > 0 {
				t.Errorf("%s: %s shows %q, want b@99, and lists %+v", h.class, k.origin, h.summary(k, start), k.conflicts)
			}
		}
	}
}
