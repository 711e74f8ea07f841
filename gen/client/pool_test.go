package client

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/region/trust"
)

// A hundred requests come at once, and each holds its connection for a millisecond.
func TestTake_OpensFewConnectionsWithTLS(t *testing.T) {
	for _, c := range []struct {
		base        string
		handshake   time.Duration
		least, most int64
	}{
		{"http://127.0.0.1", 5 * time.Millisecond, 100, 100},
		{"https://127.0.0.1", 5 * time.Millisecond, 2, 10},
		{"https://127.0.0.1", 10 * minHandshakeInterval, 10, 20}, // far away: they overlap
	} {
		synctest.Test(t, func(t *testing.T) {
			var dials atomic.Int64
			client, _ := NewWithCredentials(c.base, time.Minute, trust.CLIAccess{})
			client.credentials.Dial = func(context.Context, string, string) (net.Conn, error) {
				dials.Add(1)
				time.Sleep(c.handshake)
				near, _ := net.Pipe()
				return near, nil
			}
			var requests sync.WaitGroup
			for range 100 {
				requests.Go(func() {
					conn, err := client.acquireConn(time.Now().Add(time.Minute))
					if err != nil {
						t.Error(err)
						return
					}
					time.Sleep(time.Millisecond)
					client.releaseConn(conn)
				})
			}
			if requests.Wait(); dials.Load() < c.least || dials.Load() > c.most {
				t.Errorf("%+v: %d connections were opened", c, dials.Load())
			}
		})
	}
}

func TestOpen_MakesConnectionsForLaterRequests(t *testing.T) {
	var opened atomic.Int64
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			opened.Add(1)
		}
	}
	server.StartTLS()
	defer server.Close()
	dialer := &tls.Dialer{Config: server.Client().Transport.(*http.Transport).TLSClientConfig}
	client, _ := NewWithCredentials(server.URL, time.Minute, trust.CLIAccess{Dial: dialer.DialContext})
	defer client.Close()
	client.Preconnect(3, time.Now().Add(time.Minute))
	if _, err := client.Do(Request{Method: "GET", Path: "/"}, nil); err != nil || opened.Load() != 3 || len(client.idleConns) != 3 {
		t.Errorf("%d connections were opened, and %d are idle (%v), want 3", opened.Load(), len(client.idleConns), err)
	}
}
