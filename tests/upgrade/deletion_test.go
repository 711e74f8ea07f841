//go:build upgrade

package upgrade

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// routerOf is a region with the address of its router, for ask.
func routerOf(r topology.Region) topology.Region {
	r.HTTP = r.Router
	return r
}

// waitForOlder checks a world whose last region, with its router, is the only one of the release. It upgrades that router.
// Nothing may delete the profile "survivor", expire it, or change it.
func (w *world) waitForOlder(t *testing.T) {
	t.Helper()
	regions := w.Topology().Regions
	us, older := regions[0], regions[len(regions)-1]
	w.say(t, "deletions, expiries and batches with handles wait for %s", older.Name)
	w.write(t, older, `PUT /profile/survivor "as it was"`, "X-Ack", "all", "Prefer", "wait=30")
	for _, address := range []string{"http://" + older.HTTP, "http://" + older.Router} {
		w.clientSendsNothing(t, address)
		w.clientSendsNoAtomic(t, address)
	}
	install(t, w.bin(), w.new, "router")
	if err := w.Kill("router-" + older.Name); err != nil {
		t.Fatal(err)
	}
	w.lab(t, "up")
	for _, at := range []topology.Region{us, routerOf(us), routerOf(older)} {
		w.refusedFor(t, at, older.Name)
		w.atomicBesideOlder(t, at)
	}
	w.write(t, routerOf(older), "POST /counter/goes-on/incr")
	w.check(t, data{once: w.once(t), rows: map[string]string{"/profile/survivor": `{"key":"survivor","value":"as it was"}` + "\n"}})
}

func (w *world) clientSendsNothing(t *testing.T, address string) {
	t.Helper()
	s := session(t, address)
	var b client.Batch
	b.PutProfile("survivor", "by a batch")
	b.Delete(client.ClassProfile, "survivor")
	_, batch := s.Do(w.ctx, &b)
	for _, err := range []error{
		batch, s.Delete(w.ctx, client.ClassProfile, "survivor"),
		s.PutProfile(w.ctx, "survivor", "with Until", client.Until(time.Now())), s.PutProfile(w.ctx, "survivor", "with IfExists", client.IfExists()),
	} {
		if !errors.Is(err, client.ErrOlderBuild) || !strings.Contains(err.Error(), address) {
			t.Errorf("a client of %s got %v", address, err)
		}
	}
}

// refusedFor checks that deletions and expiries name the older region, and that If-Match works. The older region itself would
// respond 405, 400 or 200.
func (w *world) refusedFor(t *testing.T, at topology.Region, older string) {
	t.Helper()
	for _, r := range [][]string{
		{"DELETE /profile/survivor"},
		{`PUT /profile/survivor "with X-Expires"`, "X-Expires", "2000-01-01T00:00:00Z"},
		{`POST /batch {"op":"profile.delete","key":"survivor"}`},
		{`POST /batch {"op":"profile.put","key":"survivor","value":1,"expires":"2000-01-01T00:00:00Z"}`},
	} {
		_, body := w.ask(t, at, r[0], r[1:]...)
		words := strings.FieldsFunc(body, func(c rune) bool { return strings.ContainsRune(` ,.:"`, c) })
		if !strings.Contains(body, `"status":503`) || !slices.Contains(words, "/problems/unavailable") || !slices.Contains(words, older) {
			t.Errorf("%s at %s: %s", r, at.HTTP, body)
		}
	}
	if status, body := w.ask(t, at, "PUT /profile/absent 1", "If-Match", "*"); status != http.StatusPreconditionFailed {
		t.Errorf("If-Match at %s: %d %s", at.HTTP, status, body)
	}
}

// deletes checks a world that is upgraded: what the release has stored can be deleted, and can end.
func (w *world) deletes(t *testing.T) {
	t.Helper()
	regions := w.Topology().Regions
	s := session(t, "http://"+regions[len(regions)-1].Router)
	for _, class := range []client.Class{client.ClassProfile, client.ClassPrefs, client.ClassCounter, client.ClassTags, client.ClassText} {
		if err := s.Delete(w.ctx, class, "kept"); err != nil {
			t.Fatalf("delete %s: %v", class, err)
		}
	}
	if err := s.PutProfile(w.ctx, "survivor", "for a second", client.Until(time.Now().Add(time.Second))); err != nil {
		t.Fatal(err)
	}
	for _, r := range regions {
		for _, list := range []string{"/profile?prefix=survivor", "/profile?prefix=kept", "/prefs?prefix=kept", "/counter?prefix=kept", "/tags?prefix=kept", "/text?prefix=kept"} {
			regiontest.Eventually(t, time.Minute, func() string {
				if page := w.read(t, r, list); !strings.Contains(page, `"items":[]`) {
					return fmt.Sprintf("%s at %s: %s", list, r.Name, page)
				}
				return ""
			})
		}
	}
}

func session(t *testing.T, address string) *client.Session {
	t.Helper()
	c, err := client.New(client.Config{Addresses: []string{address}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	s, err := c.Session("")
	if err != nil {
		t.Fatal(err)
	}
	return s
}
