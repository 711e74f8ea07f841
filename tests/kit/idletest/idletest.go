// Package idletest measures a server's timeout for idle connections without waiting for it to pass.
package idletest

import (
	"bufio"
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"
)

// IdleTimeout starts a server with run, requests /healthz, and returns how long the server will wait for the next
// request.
func IdleTimeout(t *testing.T, run func(context.Context, net.Listener) error) time.Duration {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended, until := make(chan error, 1), &atomic.Int64{}
	go func() { ended <- run(ctx, deadlineRecordingListener{l, until}) }()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if _, err := client.Write([]byte("GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")); err != nil {
		t.Fatal(err)
	}
	if _, err := http.ReadResponse(bufio.NewReader(client), nil); err != nil {
		t.Fatal(err)
	}
	left := func() time.Duration { return time.Until(time.Unix(0, until.Load())) }
	for limit := time.Now().Add(10 * time.Second); left() < time.Minute && time.Now().Before(limit); { // the server sets the idle deadline after it has responded
		time.Sleep(time.Millisecond)
	}
	return left()
}

// deadlineRecordingListener records the latest read deadline set on any of its connections.
type deadlineRecordingListener struct {
	net.Listener
	readDeadline *atomic.Int64
}

func (l deadlineRecordingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return deadlineRecordingConn{c, l.readDeadline}, err
}

type deadlineRecordingConn struct {
	net.Conn
	readDeadline *atomic.Int64
}

func (c deadlineRecordingConn) SetReadDeadline(t time.Time) error {
	c.readDeadline.Store(t.UnixNano())
	return c.Conn.SetReadDeadline(t)
}
