package router

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/tests/kit/wiretest"
)

const end = "Host: localhost\r\n\r\n"

// wire opens a raw connection to the router.
func (s *stage) wire() wiretest.Conn { return wiretest.NewConn(s.connect()) }

// echo has a region respond with what it was sent.
func (s *stage) echo(region string) {
	s.region[region].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Method, " ", r.RequestURI) }
	})
}

func TestWire_OneConnectionCarriesEveryKindOfRequest(t *testing.T) {
	s := newStage(t)
	s.echo("us")
	w := s.wire()
	for _, c := range []struct {
		method, rest, want string
		status             int
	}{
		{"GET", "/a HTTP/1.1\r\n" + end, "GET /a", 200},
		{"HEAD", "/a HTTP/1.1\r\n" + end, "", 200},
		{"OPTIONS", "/a HTTP/1.1\r\n" + end, "OPTIONS /a", 200},
		{"FROB", "/a HTTP/1.1\r\n" + end, "FROB /a", 200},
		{"POST", "/a HTTP/1.1\r\nContent-Length: 2\r\n" + end + "{}", "POST /a", 200},
		{"POST", "/a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n" + end + "2\r\n{}\r\n0\r\nX-Trailer: 1\r\n\r\n", "POST /a", 200},
		{"GET", "/a HTTP/1.1\r\nContent-Length: 2\r\n" + end + "{}", "GET /a", 200},
		{"GET", "/router/else HTTP/1.1\r\nContent-Length: 2\r\n" + end + "{}", "", 404},
		{"GET", "/metrics HTTP/1.1\r\n" + end, "", 200},
		{"GET", "/a HTTP/1.0\r\nConnection: keep-alive\r\n" + end, "GET /a", 200},
		{"GET", "http://localhost/a HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", "", 200},
		{"GET", "/a HTTP/1.1\r\nConnection: close\r\n" + end, "GET /a", 200},
	} {
		w.Send(t, c.method+" "+c.rest)
		if resp, body := w.ReadResponse(t, c.method); resp.StatusCode != c.status || c.want != "" && body != c.want {
			t.Errorf("%s %q: got %d %q, want %d %q", c.method, c.rest, resp.StatusCode, body, c.status, c.want)
		}
	}
	if rest, err := io.ReadAll(w.Responses); err != nil || len(rest) > 0 {
		t.Errorf("got %q, %v, want the end", rest, err)
	}
}

func TestWire_Pipelined(t *testing.T) {
	s := newStage(t)
	s.echo("us")
	w := s.wire()
	var all strings.Builder
	for i := range 50 {
		fmt.Fprintf(&all, "POST /%d HTTP/1.1\r\nContent-Length: 2\r\n%s{}", i, end)
	}
	w.Send(t, all.String())
	for i := range 50 {
		if _, body := w.ReadResponse(t, "POST"); body != fmt.Sprintf("POST /%d", i) {
			t.Fatalf("response %d is %q", i, body)
		}
	}
}

// Half a body is no body: a region must not apply the first lines of a batch only.
func TestWire_ABodyThatBreaksOffReachesNoRegion(t *testing.T) {
	s := newStage(t)
	for name, body := range map[string]string{
		"length":        "Content-Length: 10\r\n" + end + "{}\n",
		"within chunk":  "Transfer-Encoding: chunked\r\n" + end + "5\r\n{}\n",
		"between chunk": "Transfer-Encoding: chunked\r\n" + end + "3\r\n{}\n\r\n",
	} {
		w := s.wire()
		w.Send(t, "POST /batch HTTP/1.1\r\n"+body)
		if err := w.Conn.(*net.TCPConn).CloseWrite(); err != nil {
			t.Fatal(err)
		}
		if resp, text := w.ReadResponse(t, "POST"); resp.StatusCode != 400 {
			t.Errorf("%s: got %d %s, want 400", name, resp.StatusCode, text)
		}
	}
	if n := s.region["us"].served.Load(); n != 0 {
		t.Errorf("the region saw %d requests", n)
	}
}

// A client that is refused while it sends gets its response, not a reset.
func TestWire_RefusedWhileSending(t *testing.T) {
	s := newStage(t)
	w := s.wire()
	w.Send(t, "POST /batch HTTP/1.1\r\nContent-Length: 9000000\r\n"+end+strings.Repeat(" ", 1<<20))
	resp, body := w.ReadResponse(t, "POST")
	if name := parseProblem([]byte(body)).Name(); resp.StatusCode != 413 || name != "too-large" {
		t.Errorf("got %d %s", resp.StatusCode, body)
	}
}

func TestWire_WhatIsNoRequestIsAProblem(t *testing.T) {
	s := newStage(t)
	for text, want := range map[string]int{
		"NONSENSE\r\n\r\n":          400,
		"GET /a HTTP/1.1\r\n\r\n":   400, // no host
		"GET ?a HTTP/1.1\r\n" + end: 400,
		"GET /a HTTP/1.1\r\nX-A: " + strings.Repeat("a", httpserver.MaxHeaderBytes) + "\r\n" + end: 431,
	} {
		w := s.wire()
		w.Send(t, text)
		resp, body := w.ReadResponse(t, "GET")
		if resp.StatusCode != want || parseProblem([]byte(body)).Name() == "" || resp.Header.Get("Content-Type") != "application/problem+json" || resp.Header.Get("X-Routed-By") != "us" {
			t.Errorf("%.40q: got %d %s, want a problem with %d", text, resp.StatusCode, body, want)
		}
	}
}

// A response of unknown length comes in chunks, which HTTP/1.0 does not have.
func TestWire_OldClientsGetLongResponsesWhole(t *testing.T) {
	s := newStage(t)
	for _, size := range []int{10, 100_000} {
		s.region["us"].set(func(a *actor) {
			a.handler = func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Trailer", versionVectorHeader)
				fmt.Fprint(w, strings.Repeat("x", size))
				w.Header().Set(versionVectorHeader, "us=1")
			}
		})
		w := s.wire()
		w.Send(t, "POST /batch HTTP/1.0\r\n\r\n")
		if resp, body := w.ReadResponse(t, "POST"); len(body) != size || resp.ContentLength != int64(size) {
			t.Errorf("got %d bytes of %d, want %d", len(body), resp.ContentLength, size)
		}
	}
}
