package node_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// TestRestore_AWholeWorldFromOneBackup: all regions are lost, and one of them had a backup. The
// others start empty, and join it. Handles that the backup has stay with their claimants.
func TestRestore_AWholeWorldFromOneBackup(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	b := newClientLedger()
	fill(t, w, b, "us")
	handles := map[string]string{}
	for _, owner := range w.RegionNames() {
		handles[owner] = "/handle/" + handleOf(w, owner, 1)
		w.OK(t, "us", "PUT", handles[owner], `{"claimant":"user:1"}`)
	}
	w.WaitConverged(t)
	w.Stop(t, "us")
	w.DumpDatabase(t, "us")
	w.Start(t, "us")
	w.OK(t, "eu", "POST", "/counter/us/incr", "") // not in the backup
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		w.Destroy(t, name)
	}
	w.Restore(t, "us")
	w.StartAll(t)
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if got := counter(t, w, name, "us"); got != 20 {
			t.Errorf("%s: the counter is %d, the backup had 20", name, got)
		}
	}
	for _, name := range w.RegionNames() {
		regiontest.Eventually(t, 30*time.Second, func() string { return taken(t, w, handles[name], 409) })
		w.OK(t, name, "POST", "/counter/us/incr", "")
	}
	w.WaitConverged(t)
}
