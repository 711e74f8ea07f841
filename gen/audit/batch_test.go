package audit

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
)

// X-Ack: local lets a batch go with the disks of its region, unless it has names and a majority had to store it.
func TestCheck_ABatchWithHandlesSurvivesDiskLoss(t *testing.T) {
	for _, c := range []struct {
		lines         string
		witness, lost bool
	}{
		{"[tags.add:x]", false, false},
		{"[tags.add:x handle.put:ann]", false, true},
		{"[tags.add:x handle.put:ann]", true, false},
	} {
		sc, err := parseTestCases(strings.Join([]string{"ann us tags batch " + c.lines + " -> us=1", `end tags -> {"tags":[]}`, "books us"}, "\n"))[0].build()
		if err != nil {
			t.Fatal(err)
		}
		sc.state.Vector, sc.state.Epochs, sc.state.HasWitness = crdt.Vector{}, map[string]uint32{"us": 2}, c.witness
		sc.state.LogMayBeTruncated = func(crdt.Origin) bool { return true }
		if report, err := Check(&sc.history, &sc.state, nil); err != nil || (report.NumViolations() > 0) != c.lost {
			t.Errorf("%+v: %v, %+v", c, err, report)
		}
	}
}
