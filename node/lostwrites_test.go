package node_test

import (
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The stream no longer has the lost entries, and the only peer is away. The process remembers what it has written.
func TestLostWrites_AreReportedWithoutTheirEntries(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"gdpr:": "us"}})
	writeEntries(t, w, 1)
	w.WaitConverged(t)
	w.Stop(t, "us")
	w.DumpDatabase(t, "us")
	w.Start(t, "us")
	w.OK(t, "us", "POST", "/counter/gdpr:a/incr", "")
	writeEntries(t, w, 2)
	w.WaitConverged(t)
	w.OK(t, "us", "POST", "/freeze", "")
	inStream(t, w, 0)
	w.Stop(t, "eu")
	w.Restore(t, "us")
	waitLostWrites(t, w, 0, "an unknown number of writes to pinned records, and 3 acknowledged writes that an absent peer may still return")
	w.Start(t, "eu")
	waitResponse(t, w, "us", "/counter/a", 200, `"value":3`)
	waitLostWrites(t, w, 1, "could return; 2 writes were recovered")
}
