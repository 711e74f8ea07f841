package api_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// Whatever path, query, headers and body a request has, the region has no fault, and its response is JSON.
func FuzzRequest(f *testing.F) {
	for _, seed := range [][3]string{
		{"PUT /profile/a%2Fb", "X-Expires: 2030-01-01T00:00:00Z\r\nIf-Match: *", `{"a":[1]}`},
		{"PATCH /prefs/a", "Idempotency-Key: k\r\nX-Ack: local", `{"a":null,"b":1}`},
		{"POST /text/a/splice", "X-Min-Version-Vector: us=0", `{"at":0,"delete":0,"insert":"é","seen":"us=0"}`},
		{"GET /counter?prefix=a&after=b&limit=2&order=desc", "Prefer: return=minimal", ""},
		{"POST /read", "Content-Type: text/plain", `{"class":"tags","key":"a"}` + "\n" + `{"class":"handle","key":"b"}`},
		{"POST /batch", "Content-Encoding: identity", `{"op":"counter.decr","key":"a","by":2,"id":"x","expires":"never"}` + "\n" + `{"op":"tags.delete","key":"a"}`},
		{"POST /batch?atomic=true", "X-Only-Region: us", `{"op":"handle.put","key":"a","claimant":"u"}` + "\n" + `{"op":"text.splice","key":"a","insert":"x"}`},
		{"DELETE /handle/a?claimant=u", "X-Forwarded-Region: eu", ""},
		{"POST /reserve?to=us", "X-Forward-Onward: 1", `{"for":"1@us","names":[{"name":"a","claimant":"u"}]}`},
		{"POST /settle", "Origin: null", `{"name":"a","by":"1@us"}`},
		{"POST /stock/a/take", "X-Ack: local", `{"by":2}`},
		{"POST /release/a", "X-Only-Region: us", `{"by":0}`},
		{"POST /give", "Origin: null", `{"key":"a","till":"eu.2","urgent":true}`},
		{"POST /batch?atomic=true", "Accept: */*", `{"op":"stock.add","key":"a","by":2}` + "\n" + `{"op":"stock.take","key":"a"}`},
		{"GET /log/us?from=1.1&gap=1", "Host: b", ""},
		{"GET /conflicts?before=us.2-17&limit=3", "Accept: */*", ""},
	} {
		f.Add(seed[0], seed[1], seed[2])
	}
	world := func() *topology.Topology {
		return &topology.Topology{Regions: []topology.Region{{Name: "us"}}, Handles: topology.HandleSharding{Shards: 1, ShardsByHome: map[string]string{"us": "0"}}}
	}
	f.Fuzz(func(t *testing.T, line, headers, body string) {
		var req fasthttp.RequestCtx
		req.Init2(nil, nil, false)
		if req.Request.Header.Read(bufio.NewReader(strings.NewReader(line+" HTTP/1.1\r\nHost: a\r\n"+headers+"\r\n\r\n"))) != nil {
			return
		}
		req.Request.Header.Set("Prefer", "wait=0")
		req.Request.SetBodyStream(strings.NewReader(body), len(body))
		m := fakeregion.New("us")
		h := handles.New(handles.Config{Region: "us", Topology: world}, handles.Dependencies{Writer: m, Reader: m, Positions: m})
		api.New(api.Config{Region: "us", Topology: world}, api.Backends{
			Writer: m, Reader: m, Positions: m, CountErasureMatches: m.Count, Handles: h, Audit: m, ReadLog: m.Log, WriteSnapshot: m.Snapshot, Status: m.Status, WorldStatus: func() (w region.WorldStatus) { return w },
			Escrow: m.EscrowManager(), StockReleaseRegion: m.Releaser, FreezeEscrow: m.Freeze,
		}).ServeRequest(&req)
		response, kind := req.Response.Body(), string(req.Response.Header.ContentType())
		if req.Response.StatusCode() == 500 || bytes.Contains(response, []byte(`"type":"/problems/unknown-outcome"`)) {
			t.Fatalf("%d %s", req.Response.StatusCode(), response)
		}
		for line := range bytes.Lines(response) {
			if strings.Contains(kind, "json") && !json.Valid(line) && !json.Valid(response) {
				t.Fatalf("no JSON: %s", response)
			}
		}
	})
}
