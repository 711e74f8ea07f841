package workload

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

// Each class but handles is deleted, ends and is written with a condition, and only under keys that nothing else writes.
func TestAt_KeepsDeletionsAndEndsToKeysOfTheirOwn(t *testing.T) {
	w, err := New(Config{Seed: 1, KeysPerClass: 5, ZipfExponent: 1.1, Mix: ClassMix{1, 1, 1, 1, 1, 1}, DeletablePercent: 20, ExpiringPercent: 20, OpsPerKeyRotation: 1000})
	if err != nil {
		t.Fatal(err)
	}
	seen, keys := map[string]bool{}, map[string]bool{}
	for i := range uint64(5000) {
		op := w.OpAt(i)
		op.SetExpiryAndCondition(time.Now())
		keys[op.Key] = true
		for what, is := range map[string]bool{"deleted": op.Kind == Delete, "ends": op.Request.Expires != "", "conditional": op.Request.IfMatch} {
			if is && (!op.RecordMayBeDeleted || !strings.Contains(op.Key, "-")) {
				t.Fatalf("%v %s is %s", op.Class, op.Key, what)
			}
			if is {
				seen[op.Class.String()+" "+what] = true
			}
		}
	}
	if len(seen) != 3*len(MergeableClasses()) || seen["handle deleted"] {
		t.Errorf("it draws %v", seen)
	}
	for _, key := range []string{"1", "d-1", "d0-1", "d4-1", "e0-1", "e4-1"} {
		if !keys[key] {
			t.Errorf("no operation has the key %s", key)
		}
	}
}

// Some keys expire at the end of each second, and some prefs get thousands of fields.
func TestAt_DrawsWindowsAndWideRecords(t *testing.T) {
	w, err := New(Config{Seed: 1, KeysPerClass: 5, ZipfExponent: 1.1, Mix: ClassMix{Prefs: 1}, ExpiringPercent: 100, MaxPrefsFields: 3000})
	if err != nil {
		t.Fatal(err)
	}
	now, fields := time.Date(2030, 1, 1, 0, 0, 0, 999e6, time.UTC), map[string]int{}
	for i := range uint64(500) {
		op := w.OpAt(i)
		op.SetExpiryAndCondition(now)
		if op.Key == "e0-2" && op.Kind == Patch && op.Request.Expires != "2030-01-01T00:00:01Z" {
			t.Fatalf("a write just before the end of its window expires at %q", op.Request.Expires)
		}
		if strings.HasPrefix(string(op.Request.Body), `{"w`) {
			if err := json.Unmarshal(op.Request.Body, &fields); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(fields) < 2000 || len(fields) > 3000 {
		t.Errorf("the wide record has %d fields, want 2,000 to 3,000", len(fields))
	}
}
