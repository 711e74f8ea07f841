package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestUnreachable_RequestsDoNotWaitForALostRegion(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{RelayAfter: time.Hour})
	waitAgreed(t, w, w.Topology.Handles) // The first election needs all regions.
	const incr, minVector = "/counter/a/incr", "X-Min-Version-Vector"
	// The default waits take at least 1 s. A slow machine needs several attempts to respond sooner.
	respondsAtOnce := func(at, path, body, want string, header ...string) {
		t.Helper()
		attempt := 0
		regiontest.Eventually(t, time.Minute, func() string {
			attempt++
			begin := time.Now()
			a := w.Do(t, at, "POST", path, strings.ReplaceAll(body, "#", fmt.Sprint(attempt)), header...)
			if took := time.Since(begin); took >= time.Second || !strings.Contains(a.Body, want) {
				return fmt.Sprintf("%s %v: got %s after %s, want %s", path, header, a.Body, took, want)
			}
			return ""
		})
	}
	respondsAtOnce("us", incr, "", "not-caught-up", minVector, "eu=999", "Prefer", "vector-wait=0")
	w.CutLink(t, "eu", "us", links.BothWays, links.Refuse)
	replicated := w.OK(t, "eu", "POST", incr, "", "X-Ack", "peer", "Prefer", "wait=20").Field("version_vector")
	w.CutLink(t, "eu", "ap", links.BothWays, links.Blackhole)
	lost := w.OK(t, "eu", "POST", incr, "").Field("version_vector")

	const namesEU = `"unreachable":["eu"]`
	respondsAtOnce("us", incr, "", namesEU, minVector, lost)
	respondsAtOnce("us", incr, "", `"value":2`, minVector, replicated, "Idempotency-Key", "k") // ap relays it early.
	respondsAtOnce("eu", incr, "", `"unreachable":["ap","us"]`, "X-Ack", "peer")
	for path, body := range map[string]string{incr: "", "/batch": `{"op":"counter.incr","key":"a"}`, atomicBatch: claimLine("name#", "ada"), "/erasures": `{"keys":["b#"]}`} {
		respondsAtOnce("us", path, body, namesEU, "X-Ack", "all")
	}
	for header, value := range map[string]string{minVector: lost, "X-Ack": "all"} {
		begin := time.Now()
		if a := w.Do(t, "us", "POST", incr, "", header, value, "Prefer", "wait=0.5"); a.Status < 503 || time.Since(begin) < 500*time.Millisecond {
			t.Errorf("%s with an explicit wait: got %s after %s", header, a.Body, time.Since(begin))
		}
	}
	respondsAtOnce("us", incr, "", namesEU, minVector, lost, "Prefer", "wait=0")
	w.HealAll(t)
	respondsAtOnce("us", incr, "", `"value"`, minVector, lost, "X-Ack", "all")
}
