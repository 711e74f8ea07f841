package node_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

func TestSet_WritesTheDifferenceOnce(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"gdpr:": "us"}})
	openShop(t, w, 10)
	wait := "wait=20"
	set := func(at, class, key, value, want string, header ...string) {
		t.Helper()
		line := fmt.Sprintf(`{"op":"%s.set","key":%q,"value":%s}`, class, key, value)
		if a := w.Do(t, at, "POST", "/batch", line, append(header, "Prefer", wait)...); !strings.Contains(a.Body, want) {
			t.Errorf("%s in %s: got %s, want %s", line, at, a.Body, want)
		}
	}
	w.OK(t, "eu", "POST", "/counter/a/incr", by(5))
	set("us", "counter", "a", "-12", `"changed":true,"value":-12,`, "Idempotency-Key", "a")
	set("us", "counter", "a", "-12", `"changed":true,"value":-12,"replayed"`, "Idempotency-Key", "a")
	set("eu", "counter", "a", `-12,"expires":"2100-01-01T00:00:00Z"`, `"changed":false,"value":-12,`)
	set("us", "counter", "a", "9223372036854775807", "/overflow")
	set("us", "counter", "a", "1.5", "/impossible")
	set("us", "counter", "zero", "0", `"changed":true,"value":0,`)
	w.OK(t, "us", "DELETE", "/counter/zero", "")
	set("us", "counter", "zero", "0", `"changed":true,"value":0,`)
	set("eu", "counter", "zero", "0", `"changed":false`)
	set("us", "stock", "zero", "0", `"changed":true,"left":0,"here":0,"frozen":0`)
	set("eu", "stock", "zero", "0", `"changed":false`)
	set("us", "stock", "lamp", "-1", "/impossible")
	set("us", "stock", "lamp", "0", `"changed":true,"left":0,"here":0,"frozen":0`)
	set("eu", "stock", "lamp", "8", `"changed":true,"left":8,"here":4,`, "Idempotency-Key", "b")
	set("eu", "stock", "lamp", "8", `"changed":true,"left":8,"here":4,`, "Idempotency-Key", "b")
	w.OK(t, "eu", "POST", "/stock/lamp/take", "")
	set("us", "stock", "lamp", "8", "/has-sales")
	wantProblem(t, w.Do(t, "us", "POST", atomicBatch, `{"op":"counter.set","key":"a","value":1}`), 422, "impossible", "line", "1")

	c, err := client.New(client.Config{Addresses: []string{w.URL("eu", ""), w.URL("us", "")}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var b client.Batch
	var outcome client.Outcome
	b.SetStock("lamp", 9, false)
	b.Next(client.Report(&outcome)).SetStock("lamp", 9, true)
	b.SetCounter("gdpr:a", 3)
	b.PutProfile("html", "<&>")
	s, _ := c.Session("")
	if r, err := s.Do(t.Context(), &b); err != nil || !errors.Is(r[0].Err, client.ErrHasSales) || r[1].Count != 9 || r[2].Count != 3 || !*outcome.Changed {
		t.Errorf("the client got %v, %v", r, err)
	}
	w.WaitConverged(t)
	for path, want := range map[string]string{"/profile/html": "<&>", "/counter?prefix=z": `"zero"`, "/stock?prefix=zero": `"zero"`, "/counter?prefix=a": `"2100-01-01`} {
		if a := w.OK(t, "us", "GET", path, ""); !strings.Contains(a.Body, want) {
			t.Errorf("%s: got %s, want %s", path, a.Body, want)
		}
	}
	balanced(t, w, "us")

	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	wait = "wait=1"
	set("us", "counter", "a", "1", `"region":"eu"`)
	set("us", "counter", "gdpr:a", "1", `"changed":true,"value":1,`)
}

func (w secureWorld) keepsSetsToOperators(t *testing.T) {
	c := http.Client{Transport: &http.Transport{TLSClientConfig: trusttest.AnonymousClientTLS(t, w.topo), DisableKeepAlives: true}}
	for _, address := range []string{w.region, w.router} {
		for role, want := range map[trust.Role]string{trust.RoleWriter: "/forbidden", trust.RoleOperator: `"value":4`} {
			req, _ := http.NewRequestWithContext(t.Context(), "POST", "https://"+address+"/batch", strings.NewReader(`{"op": "counter.set","key":"set","value":4}`))
			req.Header = http.Header{"Authorization": {"Bearer " + trusttest.Token(t, w.topo, role)}, "Prefer": {"wait=20"}, "Content-Encoding": {"identity"}}
			resp, err := c.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			body, _ := io.ReadAll(resp.Body)
			if _ = resp.Body.Close(); !strings.Contains(string(body), want) {
				t.Errorf("%s at %s: got %s, want %s", role, address, body, want)
			}
		}
	}
}
