package router

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// Routers and regions each read paths and lines. If the router at the home of a prefix lets a request go to another region, that
// one finds no key with the prefix in it (I11).
func FuzzPinned(f *testing.F) {
	f.Add("PUT /profile/e%75%3Aa", "{}", false)
	f.Add("GET http://a/tags/%C3%A9:/x?y", "", false)
	f.Add("POST /read", `{"class":"handle","key":"eu:a"}`+"\n"+`{"class":"tags","key":"eu"}`, true)
	f.Add("POST /batch", "\ufeff"+`{"op":"counter.incr","key":"\u0065v:a","expires":"never"}`+"\r\n\n"+`{"op":"tags.delete","key":"e\u0301"}`, false)
	f.Add("POST /batch", `{"op":"counter.incr","key":"e\u0301:"}`, true)
	f.Add("POST /batch?atomic=true", `{"op":"handle.put","key":"eu:a","claimant":"u"}`+"\n"+`{"op":"profile.put","key":"eu;","value":1}`, false)
	f.Add("POST /batch?atomic=1", `{"op":"profile.put","key":"eu:","value":"handle."}`, false)
	f.Add("POST /stock/eu%3Aa/take", "", false)
	f.Add("POST /release/eu:a", `{"by":0}`, false)
	f.Add("GET /prefs/u/eu/a", "", false)
	f.Add("POST /prefs/u/eu%2Fa/expire", "", false)
	f.Add("DELETE /counter/u%2Feu/expire", "", false)
	f.Add("POST /batch", `{"op":"handle.put","key":"eu:a","claimant":"u"}`, false)
	world := &topology.Topology{
		Regions: []topology.Region{{Name: "us"}, {Name: "eu"}}, Pins: data.Pins{"eu:": "eu", "é:": "eu", "u/eu/": "eu"},
		Handles: topology.HandleSharding{Shards: 1, ShardsByHome: map[string]string{"us": "0"}},
	}
	home := &Router{cfg: Config{Region: "eu"}, table: newRegionTable(Config{Region: "eu"}, world)}
	f.Fuzz(func(t *testing.T, line, body string, packed bool) {
		var req fasthttp.RequestCtx
		req.Init2(nil, nil, false)
		if req.Request.Header.Read(bufio.NewReader(strings.NewReader(line+" HTTP/1.1\r\nHost: a\r\n\r\n"))) != nil {
			return
		}
		fl := &proxyRequest{Router: home, req: &req, body: []byte(body)}
		if packed {
			fl.body = gzipOf(fl.body)
			req.Request.Header.SetContentEncoding("gzip")
		}
		if !mayLeave(fl) {
			return
		}
		req.Request.Header.Set("Prefer", "wait=0")
		req.Request.SetBodyStream(bytes.NewReader(fl.body), len(fl.body))
		respondAsUS(world, &req)
		if reply := req.Response.Body(); bytes.Contains(reply, []byte(`"type":"/problems/pinned"`)) {
			t.Errorf("the request has left its home: %s", reply)
		}
	})
}

// mayLeave reads a request as proxy and tryRegions do.
func mayLeave(f *proxyRequest) bool {
	head := &f.req.Request.Header
	_, f.path = httpserver.ParseRequestTarget(string(head.RequestURI()))
	f.route, _ = contract.Match(string(head.Method()), f.path)
	if f.path == "/batch" && f.req.IsPost() {
		f.atomic = parseAtomicity(head.RequestURI())
	}
	f.commitsAtMostOnce = f.hasClaimThatPreventsDuplicates()
	return strings.HasPrefix(f.path, "/") && f.checkPathKeyResidency() && f.checkAtomicBatchResidency() && len(f.triedRegions) == 0 && !f.bodyHasPinnedKey() && !f.listsPinnedKeys("us")
}

func respondAsUS(world *topology.Topology, req *fasthttp.RequestCtx) {
	m, present := fakeregion.New("us"), func() *topology.Topology { return world }
	h := handles.New(handles.Config{Region: "us", Topology: present}, handles.Dependencies{Writer: m, Reader: m, Positions: m})
	api.New(api.Config{Region: "us", Topology: present}, api.Backends{
		Writer: m, Reader: m, Positions: m, CountErasureMatches: m.Count, Handles: h, Audit: m, ReadLog: m.Log, WriteSnapshot: m.Snapshot, Status: m.Status, WorldStatus: func() (w data.WorldStatus) { return w },
		Escrow: m.EscrowManager(), StockReleaseRegion: m.Releaser, FreezeEscrow: m.Freeze,
	}).ServeRequest(req)
}

func gzipOf(body []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.NoCompression)
	_, _ = w.Write(body) // a buffer takes all
	_ = w.Close()
	return b.Bytes()
}
