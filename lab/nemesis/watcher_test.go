package nemesis

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Entry 2 of us changes the records a and b, and entry 4 changes a. A record of a watcher is pairs of a key, or "start", and an id.
func TestWatcher_ChecksRecordedChanges(t *testing.T) {
	changed := func(key string, seq uint64) loggedWrite {
		return loggedWrite{client.Ref{Class: client.ClassCounter, Key: keyPrefix + key}, region.Position{Origin: crdt.Origin{Region: "us", Epoch: 1}, Seq: seq}}
	}
	writes := []loggedWrite{changed("a", 2), changed("b", 2), changed("a", 4)}
	for record, want := range map[string]string{
		"start us=0 a us=02 b us=2 a us=4":                  "",
		"start us=0 a us=02 a us=02 b us=2 b us=2 a us=4":   "",
		"start us=2 a us=4":                                 "",
		"start us=0 a us=02 start us=4":                     "",
		"start us=0 a us=02":                                "awaited",
		"":                                                  "awaited",
		"start us=0 a us=02 a us=4":                         "missed",
		"start us=0 b us=2 a us=4":                          "missed",
		"start us=0 a us=02 b us=2 c us=5 start us=9":       "missed",
		"a us=02 start us=4":                                "missed",
		"start us=0 a us=02 b us=2 a eu=4,us=3 c eu=4,us=4": "missed",
	} {
		w := newWatcher(0)
		for words := strings.Fields(record); len(words) > 0; words = words[2:] {
			_ = w.recordChange(client.Change{Ref: changed(words[0], 0).Ref, Start: words[0] == "start", Version: words[1]})
		}
		if v := w.checkNotified(writes); (v.missedWrite != "") != (want == "missed") || (v.pendingWrite != "") != (want == "awaited") {
			t.Errorf("%s: got %q and %q, want it %s", record, v.missedWrite, v.pendingWrite, want)
		}
	}
}
