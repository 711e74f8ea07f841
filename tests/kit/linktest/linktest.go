// Package linktest runs toxiproxy inside a test process, to simulate the links between regions.
package linktest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/Shopify/toxiproxy/v2"
	"github.com/rs/zerolog"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

// Server is a toxiproxy within this process, for tests.
type Server struct {
	topo      *topology.Topology
	toxiproxy *toxiproxy.ApiServer
	api       *http.Server
	serving   sync.WaitGroup
}

// Serve starts an in-process toxiproxy and creates the links of topo. Addresses in topo may have port 0;
// Server.Topology returns the ports chosen. The caller must call Close.
func Serve(ctx context.Context, topo *topology.Topology) (*Server, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", topo.Links.ToxiproxyAPI)
	if err != nil {
		return nil, fmt.Errorf("listen for toxiproxy's API: %w", err)
	}
	s := &Server{toxiproxy: toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), zerolog.Nop())}
	s.api = &http.Server{Handler: serializeRequests(s.toxiproxy.Routes()), ReadHeaderTimeout: 5 * time.Second}
	s.serving.Go(func() { _ = s.api.Serve(listener) })
	if s.topo, err = createLinks(ctx, topo, listener.Addr().String()); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// createLinks creates the links of topo in the toxiproxy at api, and returns a copy of topo with the actual listen
// addresses.
func createLinks(ctx context.Context, topo *topology.Topology, api string) (*topology.Topology, error) {
	actual := *topo
	actual.Links = topology.LinkProxies{ToxiproxyAPI: api, Listeners: maps.Clone(topo.Links.Listeners)}
	n := links.Open(&actual)
	if err := n.EnsureLinks(ctx); err != nil {
		return nil, err
	}
	states, err := n.Status(ctx)
	if err != nil {
		return nil, err
	}
	for _, l := range states {
		actual.Links.Listeners[l.Name()] = l.Listen
	}
	return &actual, nil
}

// Topology returns the topology with the addresses that the server actually listens on.
func (s *Server) Topology() *topology.Topology { return s.topo }

// Close stops the API server and closes all links and their connections.
func (s *Server) Close() error {
	err := errors.Join(s.api.Close(), s.toxiproxy.Collection.Clear())
	s.serving.Wait()
	return err
}

// serializeRequests makes h handle one request at a time, because toxiproxy has data races between concurrent API
// requests.
func serializeRequests(h http.Handler) http.Handler {
	var mu sync.Mutex
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		h.ServeHTTP(w, r)
	})
}
