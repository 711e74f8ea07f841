package client

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A proxy with HTTP/2 stands before a region, and the connection to it dies without a sign: calls go on by a new one.
func TestTransport_LeavesADeadConnection(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	region := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor != 2 {
			t.Errorf("asked by %s", r.Proto)
		}
		_, _ = io.WriteString(w, `{"value":1}`)
	}))
	region.EnableHTTP2 = true
	region.StartTLS()
	defer region.Close()
	way := newWay(t, region.Listener.Addr().String())
	via := newTransport(nil)
	via.TLSClientConfig = region.Client().Transport.(*http.Transport).TLSClientConfig
	c, err := New(Config{Addresses: []string{"https://" + way.Addr().String()}, HTTP: &http.Client{Transport: via}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	s, err := c.Session("")
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := s.Counter(t.Context(), "a"); err != nil {
			t.Fatal(err)
		}
		way.die()
	}
}

// way passes connections on to an address.
type way struct {
	net.Listener
	mu   sync.Mutex
	dead []*atomic.Bool // of each connection
}

func newWay(t *testing.T, to string) *way {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &way{Listener: ln}
	t.Cleanup(func() { ln.Close() })
	go func() {
		for {
			from, err := ln.Accept()
			if err != nil {
				return
			}
			conn, err := net.Dial("tcp", to)
			if err != nil {
				return
			}
			dead := new(atomic.Bool)
			w.mu.Lock()
			w.dead = append(w.dead, dead)
			w.mu.Unlock()
			go pass(from, conn, dead)
			go pass(conn, from, dead)
		}
	}()
	return w
}

// pass copies until the connection ends, and drops what comes once it is dead.
func pass(to io.WriteCloser, from io.Reader, dead *atomic.Bool) {
	defer to.Close()
	b := make([]byte, 4096)
	for {
		n, err := from.Read(b)
		if err != nil {
			return
		}
		if !dead.Load() {
			_, _ = to.Write(b[:n])
		}
	}
}

// die loses the connections that there are.
func (w *way) die() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, dead := range w.dead {
		dead.Store(true)
	}
}

// What a proxy asks for is heeded, in seconds or as a date.
func TestClient_HeedsRetryAfter(t *testing.T) {
	tier.Full(t)
	for name, header := range map[string]func() string{
		"seconds": func() string { return "2" },
		"date":    func() string { return time.Now().Add(3 * time.Second).UTC().Format(http.TimeFormat) }, // without its fraction
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var refused atomic.Int64
			region := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if now := time.Now().UnixNano(); refused.CompareAndSwap(0, now) {
					w.Header().Set("Retry-After", header())
					http.Error(w, "slow down", http.StatusTooManyRequests)
				} else if waited := time.Duration(now - refused.Load()); waited < 2*time.Second {
					t.Errorf("asked again after %v", waited)
				}
				_, _ = io.WriteString(w, `{"value":1}`)
			}))
			defer region.Close()
			c, err := New(Config{Addresses: []string{region.URL}})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			s, _ := c.Session("")
			if _, err := s.Add(t.Context(), "a", 1); err != nil {
				t.Error(err)
			}
		})
	}
}
