//go:build upgrade

package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// While ap runs 528b526a, each request of format 8 is either served correctly by another region, or refused.
func TestOlderRegion_MisreadsNoRequest(t *testing.T) {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	w := start(t, ctx, release{commit: "528b526a"})
	us, older := w.Topology().Regions[0], w.Topology().Regions[2]
	w.replace(t, "us", w.new)
	w.replace(t, "eu", w.new)
	for _, request := range []string{`PUT /profile/u%2F1 "kept"`, `POST /tags/set/add {"tag":"a"}`, `POST /tags/set/add {"tag":"b"}`} {
		w.write(t, older, request, "X-Ack", "all", "Prefer", "wait=30")
	}
	w.say(t, "asking the older region and its router")
	w.clientRefusesOlderBuild(t, "http://"+older.HTTP)
	w.clientRefusesOlderBuild(t, "http://"+older.Router)

	w.say(t, "asking a new router in front of the older region")
	w.kill(t, "router-ap")
	w.lab(t, "up")
	for _, r := range conditionalRequests() {
		if _, body := w.ask(t, routerOf(older), r[1], r[2:]...); !strings.Contains(body, r[0]) {
			t.Errorf("%q: got %s, want %s", r[1:], body, r[0])
		}
	}
	if err := session(t, "http://"+older.Router).PutProfile(ctx, "u/1", 1, client.IfAbsent()); !errors.Is(err, client.ErrExists) {
		t.Errorf("IfAbsent through the new router: %v", err)
	}
	unchanged := func(value json.RawMessage) (any, error) { return value, nil }
	if err := session(t, "http://"+older.Router).Update(ctx, "u/1", unchanged); err != nil && !errors.Is(err, client.ErrOlderBuild) {
		t.Errorf("Update, whose read gets no ETag from the older region: %v", err)
	}
	w.claimsAtOlderOwner(t, us)

	w.say(t, "asking that router without a new region")
	w.kill(t, "region-us", "region-eu")
	for _, r := range conditionalRequests() {
		if status, body := w.ask(t, routerOf(older), r[1], r[2:]...); status != 503 || !strings.Contains(body, "ap runs an older build") {
			t.Errorf("%q: got %d %s", r[1:], status, body)
		}
	}
	if got := w.read(t, older, "/profile/u%2F1"); !strings.Contains(got, `"value":"kept"`) {
		t.Errorf("the profile is now %s", got)
	}
}

func (w *world) kill(t *testing.T, processes ...string) {
	t.Helper()
	for _, name := range processes {
		if err := w.Kill(name); err != nil {
			t.Fatal(err)
		}
	}
}

// conditionalRequests returns rows of a part of the correct response, the request, and its headers.
func conditionalRequests() [][]string {
	return [][]string{
		{"/problems/exists", "PUT /profile/u%2F1 1", "If-None-Match", "*"},
		{"/problems/exists", "DELETE /profile/u%2F1", "If-None-Match", "*"},
		{"/problems/changed", "PUT /profile/u%2F1 1", "If-Match", `"1"`},
		{"/problems/malformed", "PUT /profile/u%2F1 1", "If-Unmodified-Since", "Sat, 01 Jan 2000 00:00:00 GMT"},
		{"/problems/exists", `POST /batch {"op":"profile.put","key":"u/1","value":1}`, "If-None-Match", "*"},
		{"/problems/exists", `POST /batch {"op":"profile.put","key":"u/1","value":1,"if_none_match":"*"}`},
		{"/problems/changed", `POST /batch?atomic=true {"op":"profile.put","key":"u/1","value":1,"if_match":"1"}`},
		{`"value":1`, "PUT /profile/session 1", "X-Expires", "30m"},
		{`"expires":"20`, "POST /profile/session/expire", "X-Expires", "1h"},
		{`"status":200`, `POST /batch {"op":"profile.expire","key":"session","expires":"2h"}`},
		{`"status":201`, `POST /batch {"op":"handle.put","key":"ada","claimant":"user:1"}`},
		{`"value":"kept"`, "GET /profile/u/1"},
		{`"tags":["a"],"size":2`, "GET /tags/set?limit=1"},
		{`"tags":["b"]`, "GET /tags/set?has=b&has=c"},
		{`"tags":["a"],"size":2`, "GET /tags?tags=1"},
		{`"tags":["b"],"size":2`, `POST /read {"class":"tags","key":"set","after":"a"}`},
		{`"conflicts":[]`, "GET /conflicts?prefix=none"},
	}
}

func (w *world) clientRefusesOlderBuild(t *testing.T, address string) {
	t.Helper()
	s := session(t, address)
	var claims client.Batch
	claims.Claim("ada", "user:2")
	_, batchErr := s.Do(w.ctx, &claims)
	_, tagsErr := s.QueryTags(w.ctx, "set", client.TagQuery{Has: []string{"c"}})
	_, _, conflictsErr := s.Conflicts(w.ctx, client.ConflictQuery{Key: "u/1"})
	for call, err := range map[string]error{
		"Do": batchErr, "QueryTags": tagsErr, "Conflicts": conflictsErr,
		"IfAbsent": s.PutProfile(w.ctx, "u/1", 1, client.IfAbsent()),
		"IfMatch":  s.PutProfile(w.ctx, "u/1", 1, client.IfMatch("1")),
		"TTL":      s.PutProfile(w.ctx, "u/1", 1, client.TTL(time.Hour)),
		"Expire":   s.Expire(w.ctx, client.ClassProfile, "u/1", client.TTL(time.Second)),
		"Update":   s.Update(w.ctx, "u/1", func(json.RawMessage) (any, error) { return 1, nil }),
	} {
		if !errors.Is(err, client.ErrOlderBuild) {
			t.Errorf("%s at %s: %v", call, address, err)
		}
	}
}

// claimsAtOlderOwner claims handles of all owners in a plain batch, and reads some by paths with slashes.
func (w *world) claimsAtOlderOwner(t *testing.T, at topology.Region) {
	t.Helper()
	const names = 600
	var lines strings.Builder
	for i := range names {
		fmt.Fprintf(&lines, `{"op":"handle.put","key":"name/%d","claimant":"user:%[1]d"}`+"\n", i)
	}
	regiontest.Eventually(t, 30*time.Second, func() string { // owners may still be moving back to the restarted regions
		body := w.write(t, at, "POST /batch "+lines.String())
		if strings.Count(body, `"status":20`) != names || !strings.Contains(body, `"owner":"ap"`) {
			return body
		}
		return ""
	})
	for i := range 12 {
		if got := w.read(t, at, fmt.Sprint("/handle/name/", i)); !strings.Contains(got, fmt.Sprintf(`"claimant":"user:%d"`, i)) {
			t.Errorf("name/%d: %s", i, got)
		}
	}
}
