package residency

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"sync"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

// tap is a TCP proxy that scans the traffic between regions for markers (unique strings in the test data).
type tap struct {
	markers   *markerRegistry
	listeners []net.Listener
	serving   sync.WaitGroup

	mu     sync.Mutex
	found  map[string]map[int]bool // marker numbers seen on each link
	conns  map[net.Conn]bool
	closed bool
}

// startTap starts a proxy that scans traffic for marker strings, and routes all links between regions through it.
func startTap(ctx context.Context, world *topology.Topology, m *markerRegistry) (*tap, error) {
	t := &tap{markers: m, found: map[string]map[int]bool{}, conns: map[net.Conn]bool{}}
	addresses := map[string]string{}
	for _, l := range world.AllLinks() {
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
		if err != nil {
			t.close()
			return nil, fmt.Errorf("listen on a link: %w", err)
		}
		t.listeners, addresses[l.Name()], t.found[l.Name()] = append(t.listeners, listener), listener.Addr().String(), map[int]bool{}
		t.serving.Go(func() { t.accept(listener, l) })
	}
	err := links.Open(world).RedirectUpstreams(ctx, func(l topology.Link) string { return addresses[l.Name()] })
	if err != nil {
		t.close()
		return nil, err
	}
	return t, nil
}

func (t *tap) accept(listener net.Listener, l topology.Link) {
	for {
		dialer, err := listener.Accept()
		if err != nil {
			return // the listener is closed
		}
		target, err := net.Dial("tcp", l.Upstream)
		if err != nil {
			dialer.Close()
			continue
		}
		t.serving.Go(func() { t.proxy(l.Name(), dialer, target) })
	}
}

// proxy copies data in both directions between a and b until either connection closes.
func (t *tap) proxy(link string, a, b net.Conn) {
	t.trackConns(true, a, b)
	defer t.trackConns(false, a, b)
	var both sync.WaitGroup
	for _, way := range [][2]net.Conn{{a, b}, {b, a}} {
		both.Go(func() {
			_, _ = io.Copy(way[0], t.markers.ScanReader(way[1], func(text []byte) { t.scan(link, text) })) // any error just ends the connection
			a.Close()
			b.Close()
		})
	}
	both.Wait()
}

// trackConns registers conns, so that they are closed when the proxy shuts down. If open is false, it unregisters them.
func (t *tap) trackConns(open bool, conns ...net.Conn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range conns {
		if delete(t.conns, c); open {
			t.conns[c] = true
		}
		if t.closed {
			c.Close()
		}
	}
}

func (t *tap) close() {
	for _, listener := range t.listeners {
		listener.Close()
	}
	t.mu.Lock()
	t.closed = true
	for c := range t.conns {
		c.Close()
	}
	t.mu.Unlock()
	t.serving.Wait()
}

// markersByLink returns a copy of the markers found on each link so far.
func (t *tap) markersByLink() map[string]map[int]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	seen := map[string]map[int]bool{}
	for link, found := range t.found {
		seen[link] = maps.Clone(found)
	}
	return seen
}

func (t *tap) scan(link string, text []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.markers.Find(text, t.found[link])
}
