package status

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestPacking_IsOnlyANote(t *testing.T) {
	for job, want := range map[region.JobStatus]string{
		{Name: "packing"}:                          "",
		{Name: "expired", Backlog: 5}:              "",
		{Name: "packing", Backlog: 5}:              "Packing of prefs in eu has about 5 rows left.\n",
		{Name: "packing", WaitsFor: "view\x1bown"}: "Packing of prefs in eu waits for view own.\n",
	} {
		response := statusResponse{Status: region.Status{GC: []region.JobStatus{job}}}
		var out strings.Builder
		printPacking(&out, []Process{{Name: "region-eu", Packing: response.unfinishedPacking()}})
		if problems := response.selfReportedProblems(); out.String() != want || len(problems) > 0 {
			t.Errorf("%+v gives %q and the problems %v, want only %q", job, out.String(), problems, want)
		}
	}
}
