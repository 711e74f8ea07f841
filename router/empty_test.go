package router

import (
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/contract"
)

// Each step is a health check of one region: its X-Empty, its X-Alone, and whether it must be avoided.
func TestEmpty_WhichRegionsAreAvoided(t *testing.T) {
	for name, steps := range map[string]string{
		"the first region of a new world":    "true,true, true,true, false,true, false,true,",
		"a replacement that catches up":      "false,, true,true,avoid false,true,avoid false,,",
		"a replacement that restarts":        "false,, true,true,avoid ,, false,true,avoid",
		"an empty region that knows a peer":  "false,, true,,",
		"a release that sends no such facts": "false,, ,,",
	} {
		w := &regionTable{sharedState: newSharedState(), regions: []*region{{}}}
		for i, step := range strings.Fields(steps) {
			f := strings.Split(step, ",")
			if got := w.lacksWorldData(0, http.Header{contract.EmptyHeader: f[:1], contract.AloneHeader: f[1:2]}, w.hasSeenWrites()); got != (f[2] != "") {
				t.Errorf("%s, step %d: avoided is %t", name, i, got)
			}
		}
	}
}

func TestEmpty_ResponsesShowWrites(t *testing.T) {
	for vector, want := range map[string]bool{"eu=0,us=0": false, "eu=0,us=1": true} {
		m := newSharedState()
		m.recordVector("us", []byte(vector))
		if m.discardVector("us"); m.hasSeenWrites() != want {
			t.Errorf("after %s, hasSeenWrites is not %t", vector, want)
		}
	}
}
