package router

import (
	"bufio"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/valyala/fasthttp"

	data "github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
	"github.com/pangea-db/pangea/tests/kit/wiretest"
)

// BenchmarkProxy is one request through the router, without the client's side.
// BenchmarkRegion is its round trip alone: the difference is the price of the rest.
func BenchmarkProxy(b *testing.B) {
	region := cheapRegion(b)
	top := &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: region}}}
	r, err := New(Config{Region: "us"}, top, prometheus.NewRegistry())
	if err != nil {
		b.Fatal(err)
	}
	defer r.table.close()
	r.checkers[0].check(b.Context())
	defer r.checkers[0].client.CloseIdleConnections()
	defer reportCPU(b)()
	b.ReportAllocs()
	b.SetParallelism(32)
	b.RunParallel(func(pb *testing.PB) {
		req := incoming()
		for pb.Next() {
			r.Handle(req)
			req.Response.Reset()
		}
	})
}

func BenchmarkRegion(b *testing.B) {
	region := cheapRegion(b)
	u := newUpstream(region, 0)
	defer u.closeIdle(0)
	defer reportCPU(b)()
	b.ReportAllocs()
	var resp fasthttp.Response
	request := []byte("GET /counter/a HTTP/1.1\r\nHost: h\r\n\r\n")
	for b.Loop() {
		c, err := u.sendRequest(request, time.Now().Add(time.Minute), true, nil)
		if err == nil {
			err = c.receive(&resp)
		}
		if err != nil {
			b.Fatal(err)
		}
		u.releaseConn(c, true)
	}
}

// reportCPU measures what the whole process spends until the returned function is
// called: the region is in it, the kernel's part too.
func reportCPU(b *testing.B) func() {
	before := cpuTime(b)
	return func() {
		b.ReportMetric(float64((cpuTime(b)-before).Nanoseconds())/1e3/float64(b.N), "cpu-µs/op")
	}
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// cheapRegion is a region that costs little: it responds to whatever it reads.
func cheapRegion(b *testing.B) (addr string) {
	const reply = "HTTP/1.1 200 OK\r\nX-Served-By: us\r\nX-Version-Vector: ap=1234567,eu=2345678,us=3456789\r\n" +
		"Content-Type: application/json\r\nDate: Sun, 01 Mar 2026 00:00:00 GMT\r\nContent-Length: 73\r\n\r\n" +
		`{"key":"a","value":1,"version_vector":"ap=1234567,eu=2345678,us=3456789"}`
	return wiretest.ServeFixed(b, reply)
}

func incoming() *fasthttp.RequestCtx {
	req := &fasthttp.RequestCtx{}
	head := "GET /counter/a HTTP/1.1\r\nHost: h\r\nUser-Agent: bench\r\nAccept: */*\r\n\r\n"
	if err := req.Request.Header.Read(bufio.NewReader(strings.NewReader(head))); err != nil {
		panic(err)
	}
	return req
}

// BenchmarkBatchChecks is what the router may have to find out about a writer's batch of 1,000 lines.
func BenchmarkBatchChecks(b *testing.B) {
	top := trusttest.WithTLS(b, &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "127.0.0.1:1", Router: "127.0.0.1:2", NATS: "127.0.0.1:3"}}, Pins: data.Pins{"own:": "us"}})
	cfg := Config{Trust: trusttest.LoadCredentials(b, top, trust.Identity{Kind: trust.KindRouter, Name: "us"})}
	line := `{"op":"profile.put","key":"user:123","value":{"name":"Ada Lovelace","mail":"ada@example.org"}}` + "\n"
	f := &proxyRequest{Router: &Router{cfg: cfg, table: newRegionTable(cfg, top)}, req: incoming(), path: "/batch", body: []byte(strings.Repeat(line, 1000)), atomic: atomicBatch}
	f.route, _ = contract.Match("POST", f.path)
	f.req.SetUserValue(trust.CallerContextKey{}, trust.Caller{Role: trust.RoleWriter})
	for name, check := range map[string]func() bool{
		"roles": f.authorizeLines, "claims": f.hasClaimThatPreventsDuplicates, "pins": f.bodyHasPinnedKey, "conditions": f.isConditionalWrite,
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				check()
			}
		})
	}
}
