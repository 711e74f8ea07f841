package topology_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/topology"
)

func TestStarter(t *testing.T) {
	same(t, mustLoad(t, string(topology.StarterFile(0))), mustLoad(t, short))
	same(t, mustLoad(t, string(topology.StarterFile(10000))), mustLoad(t, short+"ports: 10000"))
	same(t, mustLoad(t, string(topology.StarterFile(0, "mars"))), mustLoad(t, regions("mars")))
}

// Each example can be used as the file says, alone and with all others.
func TestStarter_ExamplesAreValid(t *testing.T) {
	example := regexp.MustCompile(`(?m)^( *)# ([a-z]+: .*#)`)
	for _, names := range [][]string{{"us", "eu", "ap"}, {"mars"}} {
		text := string(topology.StarterFile(10000, names...))
		plain := mustLoad(t, text)
		found := example.FindAllString(text, -1)
		if want := 4 + min(len(names), 2); len(found) != want {
			t.Errorf("%d examples, want %d, in\n%s", len(found), want, text)
		}
		for _, line := range found {
			used := mustLoad(t, strings.Replace(text, line, strings.Replace(line, "# ", "", 1), 1))
			if fmt.Sprintf("%+v", used) == fmt.Sprintf("%+v", plain) {
				t.Errorf("%s changes nothing", line)
			}
		}
		all := mustLoad(t, example.ReplaceAllString(text, "$1$2"))
		if !slices.Equal(all.Guards.Disabled(), []string{"readiness"}) || all.Router.Policy != "measured" {
			t.Errorf("all examples at once: got %+v", all)
		}
	}
}
