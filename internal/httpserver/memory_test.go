package httpserver_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
)

// serve reads each body, and responds with 503 if there is no room for it. It calls read once the body is there. A request without
// one gets 3 MiB, and one of 64 KiB gets 65 KiB.
func serve(t *testing.T, room int64, bodyTimeout time.Duration, read func()) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	const limit = 10 * time.Second
	s := httpserver.Server{
		Handler: func(req *fasthttp.RequestCtx) {
			body, err := httpserver.ReadBody(req, nil, 8<<20)
			if size, ok := map[int]int{0: 3 << 20, 64 << 10: 65 << 10}[len(body)]; ok && err == nil {
				response := make([]byte, size)
				if err = httpserver.ReserveResponseMemory(req, len(response)); err == nil {
					req.Response.SetBodyRaw(response)
				}
			}
			if errors.Is(err, httpserver.ErrNoMemory) {
				req.SetStatusCode(http.StatusServiceUnavailable)
				httpserver.LingerIfBodyUnread(req)
				return
			}
			read()
		},
		ErrorHandler:   func(*fasthttp.RequestCtx, error) {},
		MaxHeaderBytes: httpserver.MaxHeaderBytes, HeaderTimeout: limit, BodyTimeout: bodyTimeout, WriteTimeout: limit, IdleTimeout: limit, DrainTimeout: limit,
		MemoryBudget: room, Log: slog.New(slog.DiscardHandler),
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, l, func() {}) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return l.Addr().String()
}

// A response that a slow client does not take holds room too, until others need it.
func TestReserveResponse_SlowReadersAreCutOff(t *testing.T) {
	const large = 3 << 20
	address := serve(t, 4<<20, 300*time.Millisecond, func() {})
	slow := send(t, address, 0, 0)
	resp, err := http.ReadResponse(bufio.NewReader(slow), nil)
	if err != nil || resp.ContentLength != large {
		t.Fatal(resp, err)
	}
	defer resp.Body.Close()
	send(t, address, 0, 0).wants(503)
	for taken := int64(0); err == nil; {
		time.Sleep(20 * time.Millisecond)
		n, failed := io.CopyN(io.Discard, resp.Body, 16<<10)
		if taken, err = taken+n, failed; taken == large {
			t.Fatal("the slow client got the whole response")
		}
	}
	awaitMemory(t, address, 0)
}

// sender sends a body of length bytes, a part at a time.
type sender struct {
	*testing.T
	net.Conn
}

func send(t *testing.T, address string, length, part int) sender {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	s := sender{t, c}
	s.send(fmt.Sprintf("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n", length))
	s.send(strings.Repeat("a", part))
	return s
}

func (s sender) send(text string) {
	s.Helper()
	if _, err := io.WriteString(s, text); err != nil {
		s.Fatal(err)
	}
}

func (s sender) status() int {
	s.Helper()
	resp, err := http.ReadResponse(bufio.NewReader(s), nil)
	if err != nil {
		s.Fatal(err)
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

func (s sender) wants(status int) {
	s.Helper()
	if got := s.status(); got != status {
		s.Errorf("got %d, want %d", got, status)
	}
}

// Large bodies have a limit together, small ones always find room, and a finished request gives its room back.
func TestReadBody_RoomIsShared(t *testing.T) {
	const large, little = 3 << 20, 60 << 10
	reads, response := make(chan struct{}), make(chan struct{})
	address := serve(t, 4<<20, 10*time.Second, func() { reads <- struct{}{}; <-response })
	first := send(t, address, large, large)
	<-reads
	send(t, address, large, large).wants(503)
	second := send(t, address, little, little)
	<-reads
	close(response)
	first.wants(200)
	second.wants(200)
	go func() {
		for range reads {
		}
	}()
	defer close(reads)
	awaitMemory(t, address, large)
}

// awaitMemory repeats a request until it succeeds, because the server releases memory only after it has sent a response.
func awaitMemory(t *testing.T, address string, length int) {
	t.Helper()
	for limit := time.Now().Add(10 * time.Second); send(t, address, length, length).status() != http.StatusOK; {
		if time.Now().After(limit) {
			t.Fatal("the memory of an earlier request was not released")
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Small bodies have a quarter of the room. One too many is refused on a connection that remains open, and a tiny one is not.
func TestReadBody_SmallBodiesShareRoomToo(t *testing.T) {
	const little = 60 << 10
	reads, response := make(chan struct{}, 10), make(chan struct{})
	address := serve(t, 4*(little+100), 10*time.Second, func() { reads <- struct{}{}; <-response })
	first := send(t, address, little, little)
	<-reads
	second := send(t, address, little, little)
	second.wants(503)
	second.send(fmt.Sprintf("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n", little, strings.Repeat("a", little)))
	second.wants(503)
	tiny := send(t, address, httpserver.MaxUnbudgetedBodyBytes, httpserver.MaxUnbudgetedBodyBytes)
	<-reads
	close(response)
	tiny.wants(200)
	first.wants(200)
	first.send(fmt.Sprintf("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s", little, strings.Repeat("a", little)))
	first.wants(200)
}

// The largest single write needs no memory of the large bodies, either for itself or for its response.
func TestReadBody_TheLargestSmallBodyIsServedBesideLargeOnes(t *testing.T) {
	const little = 64 << 10
	reads, response := make(chan struct{}, 2), make(chan struct{})
	address := serve(t, 3<<20, 10*time.Second, func() { reads <- struct{}{}; <-response })
	defer close(response)
	for _, size := range []int{0, little} { // The first response takes the whole budget.
		s := send(t, address, size, size)
		select {
		case <-reads:
		case <-time.After(10 * time.Second):
			t.Fatalf("a body of %d bytes got %d", size, s.status())
		}
	}
	send(t, address, little+1, 1).wants(503) // A larger one is refused before it has arrived.
}

// A slow client leaves half of the memory to others, whether or not its buffer must still grow.
func TestReadBody_SlowClientsGetHalfOfTheRoom(t *testing.T) {
	const large, part, parts = 3 << 20, 10 << 10, 20
	address := serve(t, 4<<20, 300*time.Millisecond, func() {})
	for _, atOnce := range []int{100 << 10, large - (parts+1)*part} {
		slow := send(t, address, large, atOnce)
		for range parts {
			time.Sleep(50 * time.Millisecond)
			slow.send(strings.Repeat("a", part))
		}
		slow.send(strings.Repeat("a", large-atOnce-parts*part))
		slow.wants(503)
		awaitMemory(t, address, large)
	}
}

// The server's own delay does not make a client slow. The client would lose the response to a write that was made.
func TestReadBody_ASlowHandlerStillResponds(t *testing.T) {
	const large, bodyTimeout = 3 << 20, 300 * time.Millisecond
	address := serve(t, 4<<20, bodyTimeout, func() { time.Sleep(2 * bodyTimeout) })
	send(t, address, large, large).wants(200)
}
