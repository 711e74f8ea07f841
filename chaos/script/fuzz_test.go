package script_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/chaos/script"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// A scenario is refused as a misuse, or means the same when its steps are written down again. So does a mix. Nothing is played.
func FuzzScenario(f *testing.F) {
	f.Add("# Title\nat 0s partition 'us>eu' -mode blackhole\nat 1s latency us eu 1s -jitter 5ms\nat 1m bandwidth us 2MB/s\nat 1m heal\n", "counter=5,text=1")
	f.Add("load -rate 5\nat 1s skew eu -200ms\nat 2s stall us -mode slow\nat 3s await us ready -within 1s\nat 4s start -now region-us\n", "")
	f.Add("at 0s kill postgres-us\nat 0s save eu\nat 0s restore -machine eu\nat 0s harm us -mode cut\nat 0s swap eu old\nat 0s latency reset", "handle=0")
	s, err := stack.Open(stacktest.RootDir(f, "us", "eu"))
	if err != nil {
		f.Fatal(err)
	}
	w := &chaos.World{Topology: s.Topology(), Network: links.Open(s.Topology()), Processes: s, Progress: io.Discard}
	f.Fuzz(func(t *testing.T, text, shares string) {
		if mix, err := workload.ParseMix(shares); err == nil {
			if again, err := workload.ParseMix(mix.String()); again != mix {
				t.Errorf("%v becomes %v: %v", mix, again, err)
			}
		}
		read, err := script.Parse("a", text, w)
		if _, misuse := errors.AsType[*chaos.UsageError](err); misuse {
			return
		}
		var written strings.Builder
		for _, step := range read.Steps {
			fmt.Fprintln(&written, "at", step.StartOffset, step.Command)
		}
		read.Title = ""
		if again, err := script.Parse("a", written.String(), w); err != nil || again.String() != read.String() || strings.Contains(read.String(), " \n") {
			t.Errorf("a step says nothing, or\n%v\nbecomes\n%v%v", read, again, err)
		}
	})
}
