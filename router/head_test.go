package router

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/idletest"
)

// realAPI has a real region's API take the place of an actor, with a state of its own.
func (s *stage) realAPI(name string) *fakeregion.Region {
	s.t.Helper()
	m := fakeregion.New(name)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	a := api.New(api.Config{Region: name, Topology: func() *topology.Topology { return s.top }}, api.Backends{
		Reader: m, Writer: m, Positions: m, CountErasureMatches: m.Count, Escrow: m.EscrowManager(), StockReleaseRegion: m.Releaser, FreezeEscrow: m.Freeze,
	})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	go func() { ended <- a.Run(ctx, l) }()
	s.t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			s.t.Error(err)
		}
	})
	for i := range s.top.Regions {
		if s.top.Regions[i].Name == name {
			s.top.Regions[i].HTTP = l.Addr().String()
		}
	}
	s.change("us", "eu", "ap")
	s.until("the API has its place", func() bool { return strings.Contains(s.do("GET", "/router/status", "").body, l.Addr().String()) })
	return m
}

// largest is how long docs/api.md says that a head may be.
const largest = 16 << 10

// TestHead_WhatARouterTakesARegionTakes: with a long vector that clients have seen, and many small headers.
func TestHead_WhatARouterTakesARegionTakes(t *testing.T) {
	s := newStage(t)
	m := s.realAPI("us")
	seen := crdt.Vector{}
	for epoch := range uint32(200) {
		seen[crdt.Origin{Region: "eu", Epoch: epoch + 1}] = 1 << 40
	}
	m.MarkApplied(seen)
	s.router.table.mu.Lock()
	s.router.table.recordVector("eu", []byte(seen.String()))
	s.router.table.mu.Unlock()
	for name, field := range map[string]string{"small headers": "a:\r\n", "a large one": "X-A: " + strings.Repeat("a", 15<<10) + "\r\n"} {
		line := "GET /counter/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
		head := line + strings.Repeat(field, (largest-len(line)-10)/len(field))
		head += "b:" + strings.Repeat("b", largest-len(head)-6) + "\r\n\r\n"
		if resp, body := s.raw(head); resp.StatusCode != 200 || resp.Header.Get("X-Served-By") != "us" {
			t.Errorf("%s, %d bytes: got %d %s", name, len(head), resp.StatusCode, body)
		}
		resp, body := s.raw(strings.Replace(head, "b:", "b:b", 1))
		if want := fmt.Sprintf("Send at most %d bytes", largest); resp.StatusCode != 431 || !strings.Contains(body, want) || resp.Header.Get("Content-Type") != "application/problem+json" {
			t.Errorf("%s, one byte more: got %d %s, want 431", name, resp.StatusCode, body)
		}
	}
}

// Proxies send the target in absolute form. Its host then replaces the Host header (RFC 9112, section 3.2.2).
func TestHead_AbsoluteForm(t *testing.T) {
	s := newStage(t)
	s.realAPI("us")
	for target, want := range map[string]string{
		"/counter/a%2Fb?c": `"key":"a/b"`, "/healthz": `"router":"us"`, "/router/status?a": "foreign-host", "/snapshot?for=eu": "no-route", "": "no-route",
	} {
		resp, body := s.raw("GET http://pangea.example:81" + target + " HTTP/1.1\r\nConnection: close\r\n" + end)
		if !strings.Contains(body, want) {
			t.Errorf("%s: got %d %s, want %s", target, resp.StatusCode, body, want)
		}
	}
	if resp, body := s.raw("GET http://localhost:81/router/status?a HTTP/1.1\r\nConnection: close\r\n" + end); !strings.Contains(body, `"region":"us"`) {
		t.Errorf("the status: got %d %s", resp.StatusCode, body)
	}
}

// What a region says of a handle is its owner's vector: clients have not seen it of the region.
func TestHead_AbsoluteFormOfAHandle(t *testing.T) {
	s := newStage(t)
	keepLog(s, "us", "eu=9")
	for target, want := range map[string]string{"http://pangea.example/handle/a": "", "http://pangea.example/counter/a": "eu=9"} {
		s.raw("GET " + target + " HTTP/1.1\r\nConnection: close\r\n" + end)
		s.router.table.mu.Lock()
		if got := s.router.table.vectorsSeenByClients["us"].String(); got != want {
			t.Errorf("after %s clients have seen %q of us, want %q", target, got, want)
		}
		s.router.table.discardVector("us")
		s.router.table.mu.Unlock()
	}
}

// Load balancers keep idle connections for up to 600 s, and must be the first to close them.
func TestRouter_KeepsIdleConnections(t *testing.T) {
	if kept := idletest.IdleTimeout(t, newStage(t).change("us").Run); kept <= 600*time.Second {
		t.Errorf("an idle connection is closed after %s", kept)
	}
}
