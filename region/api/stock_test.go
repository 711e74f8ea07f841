package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
)

const addStock, takeStock, atomicBatch = "POST /stock/{key}/add", "POST /stock/{key}/take", "POST /batch?atomic=true"

// stockCases hold for a region with or without peers.
func stockCases() []contractCase {
	keyed := with("Idempotency-Key", "{key}")
	return []contractCase{
		{"stock: absent is 0, added, taken, sold out", []step{
			{Do: "GET /stock/{key}", Status: 200, Response: `{"key":"{key}","left":0,"here":0,"frozen":0,"shares":{},"frozen_in":{}}`},
			{Do: takeStock, Status: 409, Problem: "sold-out", Raw: `"left":0,"here":0,"frozen":0`},
			{Do: "GET /stock?prefix={key}", Status: 200, Response: `{"items":[]}`},
			{Do: addStock, Status: 200, Response: `{"key":"{key}","left":1,"here":1,"frozen":0}`},
			{Do: takeStock, Body: `{"by":2}`, Status: 409, Problem: "sold-out", Raw: `"left":1,"here":1,"frozen":0`},
			{Do: "GET /stock?prefix={key}", Status: 200, Response: `{"items":[{"key":"{key}","left":1,"here":1,"frozen":0,"shares":{"us":1},"frozen_in":{}}]}`},
			{Do: "POST /read", Body: `{"class":"stock","key":"{key}"}`, Status: 200, Raw: `"left":1,"here":1,"frozen":0,"shares":{"us":1}`},
			{Do: takeStock, Body: "{}", Header: with("Prefer", "return=minimal"), Status: 204},
			{Do: "GET /stock?prefix={key}", Status: 200, Raw: `"left":0`},
			{Do: "POST /read", Body: `{"class":"stock","key":"{key}-"}`, Status: 200, Raw: `"status":200,"class":"stock"`},
			{Do: addStock, Body: `{"by":1000000000000}`, Status: 200, Response: `{"left":1000000000000}`},
		}},
		{"stock: a repeat takes nothing, and a refusal is not kept", []step{
			{Do: takeStock, Header: keyed, Status: 409, Problem: "sold-out"},
			{Do: addStock, Status: 200},
			{Do: takeStock, Header: keyed, Status: 200, Response: `{"left":0}`},
			{Do: takeStock, Header: keyed, Status: 200, Response: `{"left":0}`, Headers: with("Idempotency-Replayed", "true")},
			{Do: addStock, Header: keyed, Status: 422, Problem: "idempotency-key-reused"},
		}},
		{"stock: in batches", []step{
			{Do: atomicBatch, Body: lines(`{"op":"stock.add","key":"{key}"}`, `{"op":"stock.take","key":"{key}","by":2,"id":"x"}`), Status: 409, Problem: "sold-out", Raw: `"line":2`},
			{Do: atomicBatch, Body: lines(`{"op":"stock.add","key":"{key}","by":3}`, `{"op":"stock.take","key":"{key}","by":2}`), Status: 200, Raw: `"left":1,"here":1,"frozen":0`},
			{Do: "POST /batch", Body: lines(`{"op":"stock.take","key":"{key}"}`, `{"op":"stock.take","key":"{key}"}`), Status: 200, Raw: `/problems/sold-out`},
			{Do: "GET /stock/{key}", Status: 200, Response: `{"left":0}`},
		}},
		{"stock: bad input", append(badStock(), step{Do: "GET /stock?prefix={key}", Status: 200, Response: `{"items":[]}`})},
	}
}

func badStock() (steps []step) {
	for _, do := range []string{addStock, takeStock} {
		for _, by := range []string{"0", "-1", "1.5", `"1"`, "1000000000001", "9223372036854775808", "[]"} {
			steps = append(steps, step{Do: do, Body: `{"by":` + by + `}`, Status: 422, Problem: "impossible"})
		}
		steps = append(steps,
			step{Do: do, Body: `{"by":`, Status: 400, Problem: "malformed"},
			step{Do: do, Body: `{"by":1,"by":2}`, Status: 400, Problem: "malformed"},
			step{Do: do, Body: `{"pieces":2}`, Status: 422, Problem: "impossible"},
			step{Do: do, Header: with("X-Expires", "never"), Vain: "X-Expires", Status: 400, Problem: "malformed"},
			step{Do: do, Header: with("If-Match", "*"), Vain: "If-Match", Status: 400, Problem: "malformed"},
			step{Do: do, Header: with("X-Only-Region", "eu"), Status: 412, Problem: "other-region"},
		)
	}
	return append(steps,
		step{Do: "DELETE /stock/{key}", Status: 405, Problem: "wrong-method"},
		step{Do: "GET /stock/{key}/take", Status: 405, Problem: "wrong-method"},
		step{Do: "POST /stock/%00/add", Status: 400, Problem: "bad-key"},
		step{Do: atomicBatch, Body: `{"op":"stock.add","key":"{key}","by":0}`, Status: 422, Problem: "impossible"},
		step{Do: atomicBatch, Body: `{"op":"stock.add","key":"{key}","tag":"a"}`, Status: 422, Problem: "impossible"},
		step{Do: atomicBatch, Body: `{"op":"stock.delete","key":"{key}"}`, Status: 422, Problem: "impossible"},
		step{Do: atomicBatch, Body: `{"op":"stock.add","key":"{key}","expires":"never"}`, Status: 400, Problem: "malformed"},
		step{Do: "POST /give", Body: `{"key":"{key}"}`, Status: 422, Problem: "impossible"},
		step{Do: "POST /give", Body: `{"key":"{key}","till":"eu.x"}`, Status: 400, Problem: "malformed"},
		step{Do: "POST /give", Body: `{"till":"eu"}`, Status: 400, Problem: "bad-key"},
		step{Do: "POST /freeze", Header: with("X-Only-Region", "eu"), Status: 412, Problem: "other-region"},
		step{Do: "GET /freeze", Status: 405, Problem: "wrong-method"},
	)
}

// takeSteps runs steps about the key lamp.
func takeSteps(t *testing.T, base string, steps ...step) {
	t.Helper()
	for _, s := range steps {
		resp, body := s.run(t, base, strings.NewReplacer("{key}", "lamp"))
		openapitest.Read(t).Check(t, resp.Request, resp, body)
	}
}

func TestStock_RightsAreAway(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	m.SetFaults(fakeregion.Faults{PeersSharingStock: []string{"eu"}})
	takeSteps(t, base,
		step{Do: addStock, Body: `{"by":8}`, Status: 200, Response: `{"left":8,"here":4}`},
		step{Do: "POST /give", Body: `{"key":"{key}","till":"eu","had":4}`, Status: 200, Raw: `"given":true`},
		step{Do: takeStock, Body: `{"by":3}`, Header: with("Prefer", "wait=0"), Status: 503, Problem: "rights-away", Raw: `"region":"eu","left":8,"here":2,"frozen":0`},
		step{Do: "POST /release/{key}", Body: `{"by":0}`, Status: 421, Problem: "not-owner", Raw: `"owner":"eu"`},
	)
	m.SetFaults(fakeregion.Faults{PeersSharingStock: []string{"eu"}, UnreachablePeers: []string{"eu"}})
	takeSteps(t, base,
		step{Do: atomicBatch, Body: `{"op":"stock.take","key":"{key}","by":3}`, Status: 503, Problem: "rights-away", Raw: `"line":1`},
		step{Do: "POST /batch", Body: `{"op":"stock.take","key":"{key}","by":3}`, Status: 200, Raw: `"region":"eu"`},
		step{Do: "GET /stock/{key}", Status: 200, Response: `{"left":8,"shares":{"us":2,"eu":6}}`},
	)
}

func TestStock_ATransferIsAtMostHalfUnlessTakesWait(t *testing.T) {
	m := fakeregion.New("us")
	base := serve(t, m)
	m.SetFaults(fakeregion.Faults{PeersSharingStock: []string{"eu"}})
	takeSteps(t, base, step{Do: addStock, Body: `{"by":200}`, Status: 200})
	here := 100
	for _, c := range []struct {
		asks  string
		gives int
	}{
		{`"most":4`, 4},
		{`"most":90`, 48},
		{`"urgent":true`, 24}, // as an older build asks
		{`"most":-1,"takes":20`, 12},
		{`"most":2,"urgent":true,"takes":9`, 9},
		{`"urgent":true,"takes":9`, 3},
	} {
		body := fmt.Sprintf(`{"key":"{key}","till":"eu","had":%d,%s}`, 200-here, c.asks)
		here -= c.gives
		takeSteps(t, base,
			step{Do: "POST /give", Body: body, Status: 200, Raw: `"limit":200`},
			step{Do: "GET /stock/{key}", Status: 200, Response: fmt.Sprintf(`{"left":200,"here":%d}`, here)},
		)
	}
}

func TestStock_IsFrozenAndReleased(t *testing.T) {
	const release = "POST /release/{key}"
	takeSteps(t, serve(t, fakeregion.New("us")),
		step{Do: addStock, Body: `{"by":5}`, Status: 200},
		step{Do: "POST /freeze", Header: with("X-Only-Region", "us"), Status: 200, Raw: `"frozen_till":"us"`},
		step{Do: "GET /stock/{key}", Status: 200, Response: `{"left":5,"here":0,"frozen":5,"shares":{},"frozen_in":{"us":5}}`},
		step{Do: takeStock, Status: 503, Problem: "rights-away", Raw: "pangea stock release"},
		step{Do: release, Status: 422, Problem: "impossible"},
		step{Do: release, Body: `{"by":null}`, Status: 422, Problem: "impossible"},
		step{Do: release, Body: `{"by":-1}`, Status: 422, Problem: "impossible", Raw: "from 0 to"},
		step{Do: release, Body: `{"by":6}`, Status: 422, Problem: "impossible"},
		step{Do: release, Body: `{"by":3}`, Status: 200, Response: `{"left":3,"here":3,"frozen":0}`},
		step{Do: release, Body: `{"by":3}`, Status: 422, Problem: "impossible"},
		step{Do: "POST /freeze", Status: 200, Raw: `"frozen_till":"us.2"`},
		step{Do: release, Body: `{"by":0}`, Status: 200, Response: `{"left":0,"frozen":0}`},
	)
}

func TestStock_PinnedIsNotTransferred(t *testing.T) {
	pinned := world()
	pinned.Pins = region.Pins{"lamp": "eu", "own:": "us"}
	base := listen(t, build(t, fakeregion.New("us"), api.Config{Topology: func() *topology.Topology { return pinned }}, func(*api.Backends) {}))
	for _, do := range []string{"GET /stock/{key}", addStock, takeStock} {
		takeSteps(t, base, step{Do: do, Status: 421, Problem: "pinned"})
	}
	takeSteps(t, base,
		step{Do: "POST /release/{key}", Body: `{"by":0}`, Status: 421, Problem: "pinned"},
		step{Do: "POST /give", Body: `{"key":"own:a","till":"eu"}`, Status: 422, Problem: "impossible"},
	)
}
