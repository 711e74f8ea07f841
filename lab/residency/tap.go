package residency

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"sync"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/region/topology"
)

// trafficTap is a TCP proxy that scans the traffic between regions for markers (unique strings in the test data).
type trafficTap struct {
	markers    *markerRegistry
	stop       context.CancelFunc // closes all listeners and connections
	goroutines sync.WaitGroup

	mu           sync.Mutex
	foundMarkers map[string]map[int]bool // marker numbers seen on each link
}

// startTap starts a proxy that scans traffic for marker strings, and routes all links between regions through it.
func startTap(ctx context.Context, world *topology.Topology, m *markerRegistry) (*trafficTap, error) {
	t := &trafficTap{markers: m, foundMarkers: map[string]map[int]bool{}}
	ctx, t.stop = context.WithCancel(ctx)
	addresses := map[string]string{}
	for _, l := range world.AllLinks() {
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
		if err != nil {
			t.close()
			return nil, fmt.Errorf("listen on a link: %w", err)
		}
		context.AfterFunc(ctx, func() { listener.Close() })
		addresses[l.Name()], t.foundMarkers[l.Name()] = listener.Addr().String(), map[int]bool{}
		t.goroutines.Go(func() { t.accept(ctx, listener, l) })
	}
	err := links.Open(world).RedirectUpstreams(ctx, func(l topology.Link) string { return addresses[l.Name()] })
	if err != nil {
		t.close()
		return nil, err
	}
	return t, nil
}

func (t *trafficTap) accept(ctx context.Context, listener net.Listener, l topology.Link) {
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
		t.goroutines.Go(func() { t.proxy(ctx, l.Name(), dialer, target) })
	}
}

// proxy copies data in both directions between a and b until either connection closes or ctx ends.
func (t *trafficTap) proxy(ctx context.Context, link string, a, b net.Conn) {
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	parallel.ForEach([][2]net.Conn{{a, b}, {b, a}}, func(_ int, way [2]net.Conn) {
		context.AfterFunc(ctx, func() { way[0].Close() })
		_, _ = io.Copy(way[0], t.markers.ScanReader(way[1], func(text []byte) { t.scanForMarkers(link, text) })) // any error just ends the connection
		disconnect()
	})
}

func (t *trafficTap) close() {
	t.stop()
	t.goroutines.Wait()
}

// markersByLink returns a copy of the markers found on each link so far.
func (t *trafficTap) markersByLink() map[string]map[int]bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	seen := map[string]map[int]bool{}
	for link, found := range t.foundMarkers {
		seen[link] = maps.Clone(found)
	}
	return seen
}

func (t *trafficTap) scanForMarkers(link string, text []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.markers.FindMarkers(text, t.foundMarkers[link])
}
