package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The clock of us is an hour ahead for a moment, as after a bad response of an NTP server, and is
// then right again. Nothing is left of that: of two writes that do not know of each other, the
// later one wins.
func TestClock_ThatWasAheadHasNoLastingEffect(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "skew")
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) {
		if c.Region == "us" {
			c.ClockSkewFile = file
		}
	}})
	step := func(skew time.Duration) {
		if err := os.WriteFile(file, []byte(skew.String()), 0o600); err != nil {
			t.Fatal(err)
		}
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if lead := w.Status(t, "us").Clock.SecondsAheadOfMedian; time.Duration(lead*float64(time.Second)).Round(time.Second) != skew {
				return fmt.Sprintf("us leads by %v s, and its clock by %v", lead, skew)
			}
			return ""
		})
	}
	step(time.Hour)
	w.OK(t, "us", "PUT", "/profile/other", `"while the clock was ahead"`)
	w.OK(t, "us", "PATCH", "/prefs/other", `{"f":1}`)
	w.WaitConverged(t)
	step(0)

	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	for _, name := range []string{"us", "eu"} {
		w.OK(t, name, "PUT", "/profile/p", fmt.Sprintf("%q", name))
		w.OK(t, name, "PATCH", "/prefs/p", fmt.Sprintf(`{"f":%q}`, name))
		time.Sleep(time.Second) // the most that a clock may affect once it is right
	}
	w.HealAll(t)
	w.WaitConverged(t)
	for path, want := range map[string]string{"/profile/p": "eu", "/prefs/p": "map[f:eu]"} {
		if problem := shows(t, w, "us", path, "value", want); problem != "" {
			t.Error(problem)
		}
	}
}
