package api_test

import (
	"context"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// OpenAPI cannot describe a slash within a path parameter, so these steps are not part of the contract's table.
func TestKeys_SlashesAndPins(t *testing.T) {
	pinned := world()
	pinned.Pins = region.Pins{"u/eu/": "eu"}
	base := listen(t, build(t, fakeregion.New("us"), api.Config{Topology: func() *topology.Topology { return pinned }}, func(*api.Backends) {}))
	for _, s := range []step{
		{Do: "POST /counter/u/1/visits/incr", Header: header{"Idempotency-Key": "k"}, Status: 200, Response: `{"key":"u/1/visits","value":1}`},
		{Do: "POST /counter/u%2F1%2Fvisits/incr", Header: header{"Idempotency-Key": "k"}, Status: 200, Response: `{"value":1}`},
		{Do: "GET /counter/u/1%2Fvisits", Status: 200, Response: `{"value":1}`},
		{Do: "PUT /handle/a/b", Body: `{"claimant":"c"}`, Status: 201, Response: `{"name":"a/b"}`},
		{Do: "DELETE /handle/a/b?claimant=c", Status: 200},
		{Do: "GET /counter/u/incr", Status: 405, Problem: "wrong-method"},
		{Do: "POST /counter/u/1/visits", Status: 404, Problem: "no-route"},
		{Do: "GET /profile/u/", Status: 400, Problem: "bad-key"},
		{Do: "GET /prefs/u//1", Status: 400, Problem: "bad-key"},
		{Do: "GET /prefs/u/../1", Status: 400, Problem: "bad-key"},
		{Do: "GET /tags/u/eu/1?limit=0", Status: 421, Problem: "pinned"},
		{Do: "PUT /profile/u/eu/1", Body: "1", Header: ifNoneMatch("*"), Status: 421, Problem: "pinned"},
		{Do: "POST /prefs/u/eu/1/expire", Body: `{"expires":"1h"}`, Status: 421, Problem: "pinned"},
		{Do: "POST /batch", Body: `{"op":"prefs.expire","key":"u/eu/1","expires":"1h"}`, Status: 200, Raw: `{"status":421,`},
		{Do: "POST /batch?atomic=true", Body: `{"op":"prefs.expire","key":"u/eu/1","expires":"1h"}`, Status: 421, Problem: "pinned"},
		{Do: "POST /read", Body: `{"class":"tags","key":"u/eu/1","has":["a"]}`, Status: 200, Raw: `{"status":421,`},
		{Do: "POST /batch", Body: `{"op":"handle.put","key":"u/eu/1","claimant":"c"}`, Status: 200, Raw: `{"status":201,`},
	} {
		s.run(t, base, strings.NewReplacer())
	}
}

// stoppedSearch is an AuditReader whose search for conflicts stops early if it has the expected filter.
type stoppedSearch struct {
	api.AuditReader
	filter region.ConflictFilter
}

func (s stoppedSearch) Conflicts(_ context.Context, filter region.ConflictFilter, before int64, _ int) ([]region.Conflict, int64, error) {
	if filter != s.filter {
		return nil, 0, nil
	}
	return nil, before - 10, nil
}

func TestKeys_FilterConflicts(t *testing.T) {
	base := listen(t, build(t, fakeregion.New("us"), api.Config{}, func(b *api.Backends) {
		b.Audit = stoppedSearch{filter: region.ConflictFilter{Class: region.Prefs, Key: "u/1", Prefix: "u/"}}
	}))
	for query, want := range map[string]string{
		"class=prefs&key=u/1&prefix=u/&before=us-17": `"conflicts":[],"next":"us-7"}`,
		"class=profile":  `"conflicts":[]}`,
		"class=profiles": "/problems/malformed",
		"prefix=%00":     "/problems/malformed",
	} {
		if _, body := ask(t, base, "GET /conflicts?"+query, ""); !strings.Contains(body, want) {
			t.Errorf("%s: got %s, want %s", query, body, want)
		}
	}
}
