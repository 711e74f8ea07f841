package httpserver_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
)

func TestMaxConns_ShedsNewOnesUnlessOthersAreIdle(t *testing.T) {
	const most, limit = 4, time.Minute
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	begun, finish := make(chan struct{}, 2*most), make(chan struct{})
	s := httpserver.Server{
		Handler: func(*fasthttp.RequestCtx) { begun <- struct{}{}; <-finish },
		ErrorHandler: func(req *fasthttp.RequestCtx, err error) {
			if errors.Is(err, httpserver.ErrTooManyConns) {
				req.SetStatusCode(http.StatusServiceUnavailable)
			}
		},
		MaxConns: most, MaxHeaderBytes: httpserver.MaxHeaderBytes, HeaderTimeout: limit, BodyTimeout: limit, WriteTimeout: limit, IdleTimeout: limit, Log: slog.New(slog.DiscardHandler),
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, l, func() {}) }()
	defer func() { cancel(); <-ended }()
	ask := func() (status func() int) {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		_ = c.SetDeadline(time.Now().Add(10 * time.Second))
		_, _ = io.WriteString(c, "GET / HTTP/1.1\r\nHost: a\r\n\r\n")
		return func() int {
			resp, err := http.ReadResponse(bufio.NewReader(c), nil)
			if err != nil {
				return 0
			}
			return resp.StatusCode
		}
	}
	var busy []func() int
	for range most {
		busy = append(busy, ask())
		<-begun
	}
	shed := ask()()
	close(finish)
	for _, status := range busy {
		if got := status(); got != 200 || shed != 503 {
			t.Errorf("a request under way gets %d, and one too many %d", got, shed)
		}
	}
	time.Sleep(1500 * time.Millisecond)
	if got := ask()(); got != 200 {
		t.Errorf("got %d while all others are idle", got)
	}
}
