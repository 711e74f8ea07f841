package position_test

import (
	"testing"
	"testing/synctest"

	"github.com/pangea-db/pangea/internal/format"
)

// If a region waits for entries that its build cannot read, the reason names the remedy.
func TestReadiness_NamesTheNewerBuild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 0, nil))
		r := report(eu, 7, nil)
		r.Format = format.Newest + 1
		tracker.ObserveReport(r)
		wantUnready(t, tracker, "eu runs a newer build")
	})
}
