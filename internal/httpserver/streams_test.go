package httpserver_test

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
)

// endless is a body without an end.
type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

// Nobody reads these responses, so their writes block. The server would wait an hour for any other request.
func TestLast_TakesNoPlaceOfOthersAndDelaysNoStop(t *testing.T) {
	const limit = time.Hour
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := httpserver.Server{
		Handler: func(req *fasthttp.RequestCtx) {
			switch {
			case string(req.Path()) != "/endless":
			case httpserver.BeginStream(req, 1):
				req.SetBodyStream(endless{}, -1)
			default:
				req.SetStatusCode(http.StatusTooManyRequests)
			}
		},
		ErrorHandler: func(req *fasthttp.RequestCtx, _ error) { req.SetStatusCode(http.StatusServiceUnavailable) },
		MaxConns:     2, MaxStreams: 4, MaxHeaderBytes: httpserver.MaxHeaderBytes, Log: slog.New(slog.DiscardHandler),
		HeaderTimeout: limit, BodyTimeout: limit, WriteTimeout: limit, IdleTimeout: limit, DrainTimeout: limit,
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, l, func() {}) }()
	for i, want := range []int{200, 200, 200, 200, 429, 200} {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		_, _ = io.WriteString(c, "GET "+map[bool]string{true: "/endless", false: "/"}[i < 5]+" HTTP/1.1\r\nHost: a\r\n\r\n")
		if resp, err := http.ReadResponse(bufio.NewReader(c), nil); err != nil || resp.StatusCode != want {
			t.Fatalf("request %d got %v, %v, want %d", i, resp, err, want)
		}
	}
	stop()
	select {
	case <-ended:
	case <-time.After(time.Minute):
		t.Error("the server does not stop")
	}
}
