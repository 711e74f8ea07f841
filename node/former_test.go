package node_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// restarts is what a thousand restarts of us while a peer is away leave in a database of us,
// and in that of a peer which has applied all of it.
const (
	formerLogs = `insert into positions (origin, stored, checksum, applied, ordinal)
		select 'us.' || 40000 * n, 7, decode(repeat('00', 16), 'hex'), 7, 7 from generate_series(1, 999) n`
	lastEpoch = `insert into positions (origin, stored, checksum, applied, ordinal) select 'us', seq, checksum, seq, ordinal from log_head;
		update log_head set epoch = 40000001, seq = 0, ordinal = 0, checksum = decode(repeat('00', 16), 'hex')`
)

// After a thousand restarts while a peer was away, a response's vector still fits a header, and a
// client who takes it to another region sees no less there.
func TestVector_IsShortAfterAThousandRestarts(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.OK(t, "us", "PUT", "/profile/a", "1")
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		w.Stop(t, name)
		w.Exec(t, name, w.DatabaseName(name), formerLogs)
	}
	w.Exec(t, "us", w.DatabaseName("us"), lastEpoch)
	w.StartAll(t)
	for range 2 {
		written := w.OK(t, "us", "PUT", "/profile/a", "2")
		if v := written.Header.Get("X-Version-Vector"); len(v) > 100 || !strings.Contains(v, "us=40000001.") || v != written.Field("version_vector") {
			t.Errorf("a write at us returns a vector of %d bytes: %.200s", len(v), v)
		}
		read := w.OK(t, "eu", "GET", "/profile/a", "", "X-Min-Version-Vector", written.Header.Get("X-Version-Vector"), "Prefer", "wait=30")
		if v := read.Header.Get("X-Version-Vector"); read.Field("value") != "2" || len(v) > 100 {
			t.Errorf("eu shows %s, with a vector of %d bytes: %.200s", read.Body, len(v), v)
		}
		w.WaitConverged(t)
		if us, eu := w.Digest(t, "us"), w.Digest(t, "eu"); len(us.Vector) < 8000 || us.Vector != strings.TrimPrefix(eu.Vector, "eu=0,") {
			t.Errorf("the digests are of %.200s and %.200s", us.Vector, eu.Vector)
		}
		for _, name := range w.RegionNames() { // what was learned from entries is learned again
			w.Stop(t, name)
			w.Start(t, name)
		}
	}
}
