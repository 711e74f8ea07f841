package httpserver

import (
	"bufio"
	"bytes"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"
)

// played is a client that sends its bytes, and hangs up.
type played struct {
	net.Conn
	in  io.Reader
	out bytes.Buffer
}

func (p *played) Read(b []byte) (int, error)     { return p.in.Read(b) }
func (p *played) Write(b []byte) (int, error)    { return p.out.Write(b) }
func (*played) Close() error                     { return nil }
func (*played) RemoteAddr() net.Addr             { return &net.TCPAddr{} }
func (*played) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (*played) SetDeadline(time.Time) error      { return nil }
func (*played) SetReadDeadline(time.Time) error  { return nil }
func (*played) SetWriteDeadline(time.Time) error { return nil }

// Whatever a client sends, bodies and waits keep their limits, the responses are HTTP, and the connection gives its room back.
func FuzzConnection(f *testing.F) {
	const limit = 4 * smallBodyLimit
	packed := fasthttp.AppendGzipBytes(nil, make([]byte, 2*smallBodyLimit))
	f.Add([]byte("GET http://a/b?c HTTP/1.1\r\nHost: a\r\nPrefer: wait=1.5, return=\"minimal\";x\r\n\r\nGET * HTTP/1.0\r\n\r\n"))
	f.Add([]byte("PUT / HTTP/1.1\r\nHost: a\r\nOrigin: null\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n{}"))
	f.Add([]byte("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nTrailer: X\r\n\r\n2;x\r\n{}\r\n0\r\nX: 1\r\n\r\n"))
	f.Add([]byte("OPTIONS / HTTP/1.1\r\nHost: a\r\nOrigin: https://b\r\nAccess-Control-Request-Method: PUT\r\n\r\n"))
	f.Add(append(fasthttp.AppendUint([]byte("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: "), len(packed)), "\r\n\r\n"+string(packed)...))
	f.Fuzz(func(t *testing.T, sent []byte) {
		s := &Server{
			Handler:        func(req *fasthttp.RequestCtx) { readHead(t, req); readWhole(t, req, limit) },
			ErrorHandler:   func(req *fasthttp.RequestCtx, _ error) { req.SetStatusCode(http.StatusBadRequest) },
			MaxHeaderBytes: 1 << 10, BodyTimeout: time.Minute, WriteTimeout: time.Minute, MemoryBudget: limit, Log: slog.New(slog.DiscardHandler),
		}
		client, all := &played{in: bytes.NewReader(sent)}, newListener(nil, s)
		c := all.wrap(client)
		all.add(c)
		_ = s.newFastHTTPServer().ServeConn(c) // its errors are the client's
		if held := all.largeBodyBytes.Load() + all.smallBodyBytes.Load(); held != 0 || len(all.openConns) > 0 {
			t.Errorf("%d bytes and %d connections are left", held, len(all.openConns))
		}
		for responses := bufio.NewReader(bytes.NewReader(client.out.Bytes())); ; {
			if _, err := responses.Peek(1); err != nil {
				return
			}
			if _, err := http.ReadResponse(responses, nil); err != nil {
				t.Fatalf("%v in %q", err, client.out.Bytes())
			}
		}
	})
}

func readHead(t *testing.T, req *fasthttp.RequestCtx) {
	prefer, origins := req.Request.Header.PeekAll("Prefer"), AllowedOrigins{"https://b"}
	if wait, _ := PreferredWait(prefer); wait < 0 || wait > MaxPreferredWait {
		t.Errorf("%q is a wait of %v", prefer, wait)
	}
	if PrefersMinimal(prefer) {
		req.SetStatusCode(http.StatusNoContent)
	}
	target, path := ParseRequestTarget(string(req.Request.Header.RequestURI()))
	if again, _ := ParseRequestTarget(target); again != target || !strings.HasPrefix(target, path) {
		t.Errorf("the target %q has the path %q, and becomes %q", target, path, again)
	}
	if origins.SetCORSHeaders(req); origins.IsPreflight(req) {
		AllowPreflight(req)
	}
	if shared := req.Response.Header.Peek("Access-Control-Allow-Origin"); shared != nil && (string(shared) != origins[0] || origins.Check(req) != nil) {
		t.Errorf("the response is shared with %q", shared)
	}
}

func readWhole(t *testing.T, req *fasthttp.RequestCtx, limit int) {
	body, err := ReadBody(req, nil, limit)
	if length := req.Request.Header.ContentLength(); err == nil && length >= 0 && len(body) != length {
		t.Errorf("%d bytes are taken for a body of %d", len(body), length)
	}
	if unpacked, _ := Gunzip(req, nil, body, limit); len(unpacked) > limit || err == nil && len(body) > limit {
		t.Errorf("a body of %d bytes, and %d when unpacked", len(body), len(unpacked))
	}
}
