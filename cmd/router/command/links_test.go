package command

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/topology"
)

// TestWires_AskOneQuestionAtATime: a toxiproxy that takes connections and says nothing is
// not asked again and again.
func TestWires_AskOneQuestionAtATime(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	asked := make(chan net.Conn, 10)
	go func() {
		defer close(asked)
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			asked <- conn
		}
	}()
	ask := linkStatusFetcher(&topology.Topology{Links: topology.LinkProxies{ToxiproxyAPI: ln.Addr().String(), Listeners: map[string]string{"us-eu-nats": "127.0.0.1:1"}}})
	for range 5 {
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		if _, err := ask(ctx); err == nil {
			t.Error("got a response from nobody")
		}
		cancel()
	}
	ln.Close()
	questions := 0
	for conn := range asked {
		conn.Close()
		questions++
	}
	if questions != 1 {
		t.Errorf("it was asked %d times, want once", questions)
	}
}
