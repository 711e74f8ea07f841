//go:build upgrade

package upgrade

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// clientSendsNoAtomic checks an address of the release, which would change the profile "survivor".
func (w *world) clientSendsNoAtomic(t *testing.T, address string) {
	t.Helper()
	var plain, claiming client.Batch
	plain.PutProfile("survivor", "by an atomic batch")
	claiming.PutProfile("survivor", "by an atomic batch with a claim")
	claiming.Claim("waits", "attempt:1")
	for _, b := range []*client.Batch{&plain, &claiming} {
		if _, err := session(t, address).Atomic(w.ctx, b); !errors.Is(err, client.ErrOlderBuild) || !strings.Contains(err.Error(), address) {
			t.Errorf("a client of %s got %v", address, err)
		}
	}
}

// atomicBesideOlder checks an address of this build while a region runs the release: batches with handles wait, and others are
// all or none. The older region itself would respond 200 to each, and change the profile "survivor".
func (w *world) atomicBesideOlder(t *testing.T, at topology.Region) {
	t.Helper()
	const post, change = "POST /batch?atomic=true ", `{"op":"profile.put","key":"survivor","value":"by an atomic batch"}` + "\n"
	for lines, want := range map[string]int{
		change + `{"op":"handle.put","key":"waits","claimant":"attempt:1"}`:                    http.StatusServiceUnavailable,
		change + `{"op":"counter.incr","key":"goes-on","by":0}`:                                http.StatusUnprocessableEntity,
		`{"op":"counter.incr","key":"goes-on"}` + "\n" + `{"op":"counter.incr","key":"whole"}`: http.StatusOK,
	} {
		if status, body := w.ask(t, at, post+lines); status != want {
			t.Errorf("%s at %s: %d %s, want %d", lines, at.HTTP, status, body, want)
		}
	}
}

// claimsOnce checks a world that is upgraded: a batch with a claim is made in one region, and refused in the others.
func (w *world) claimsOnce(t *testing.T) {
	t.Helper()
	regions := w.Topology().Regions
	for i, r := range regions {
		var b client.Batch
		b.Claim("waits", fmt.Sprint("attempt:", i))
		b.Add("claimed", 1)
		if _, err := session(t, "http://"+r.Router).Atomic(w.ctx, &b); i == 0 && err != nil || i > 0 && !errors.Is(err, client.ErrTaken) {
			t.Fatalf("a batch with a claim at %s: %v", r.Name, err)
		}
	}
	for _, r := range regions {
		regiontest.Eventually(t, time.Minute, func() string {
			if got := w.read(t, r, "/counter/claimed"); !strings.Contains(got, `"value":1}`) {
				return fmt.Sprintf("at %s: %s", r.Name, got)
			}
			return ""
		})
	}
}
