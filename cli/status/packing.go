package status

import (
	"fmt"
	"io"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// unfinishedPacking returns the job that packs prefs, or nil if it neither works nor waits.
func (r *statusResponse) unfinishedPacking() *region.JobStatus {
	for _, job := range r.GC {
		if job.Name == "packing" && (job.Backlog > 0 || job.WaitsFor != "") {
			return &job
		}
	}
	return nil
}

// printPacking prints a note for each region that has yet to pack its prefs. Such a region is not degraded.
func printPacking(out io.Writer, processes []Process) {
	for _, p := range processes {
		switch name := strings.TrimPrefix(p.Name, "region-"); {
		case p.Packing == nil:
		case p.Packing.WaitsFor != "":
			fmt.Fprintf(out, "Packing of prefs in %s waits for %s.\n", name, replaceControlChars(p.Packing.WaitsFor))
		default:
			fmt.Fprintf(out, "Packing of prefs in %s has about %d rows left.\n", name, p.Packing.Backlog)
		}
	}
}
