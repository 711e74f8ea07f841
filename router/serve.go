package router

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/valyala/fasthttp"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/internal/parallel"
)

// Run serves clients on the listener until ctx ends, without topology reloads.
func (r *Router) Run(ctx context.Context, ln net.Listener) error { return Serve(ctx, ln, r, nil) }

// Serve serves clients on the listener until ctx ends, and then closes the listener. It starts with the router r, and
// switches to each router that arrives on the channel next. A new router checks every region once before it takes over.
// The previous router finishes its requests and is then closed.
func Serve(ctx context.Context, ln net.Listener, r *Router, next <-chan *Router) error {
	g, ctx := errgroup.WithContext(ctx)
	open, closed := context.WithCancel(context.WithoutCancel(ctx)) // a separate context, so that requests in progress can finish after ctx ends
	s := &server{group: g, loopbackOnly: loopback.IsAddress(ln.Addr())}
	s.switchTo(ctx, open, r)
	g.Go(func() error {
		return s.serve(ctx, ln, r.cfg, closed)
	})
	g.Go(func() error {
		for {
			select {
			case r := <-next:
				s.switchTo(ctx, open, r)
				r.cfg.Log.Info("topology.yaml applied", "regions", r.table.names())
			case <-ctx.Done():
				return nil
			}
		}
	})
	return g.Wait()
}

// server passes requests to the current Router, which is replaced when the topology changes.
type server struct {
	group        *errgroup.Group
	loopbackOnly bool // the server listens on a loopback address

	mu      sync.RWMutex // makes loading the current Router and incrementing its reference count one atomic step
	current *Router
}

// switchTo checks each region once, and then directs new requests to the router r. The health checks continue until
// checksCtx ends, or until r has been replaced and is idle.
func (s *server) switchTo(ctx, checksCtx context.Context, r *Router) {
	previous := s.current
	if previous != nil {
		r.table.inheritState(previous.table)
	}
	r.checkAllRegions(ctx)
	checksCtx, r.stopChecks = context.WithCancel(checksCtx)
	ctx, r.stopStreams = context.WithCancel(ctx)
	r.setFeedContext(ctx)
	r.loopbackOnly = s.loopbackOnly
	r.refCount.Store(1)
	s.group.Go(func() error { r.runCheckers(checksCtx); return nil })
	s.group.Go(func() error { return r.cfg.Trust.WatchCredentialFiles(checksCtx) })
	if r.cfg.Console != nil {
		s.group.Go(func() error { return r.cfg.Console.Run(ctx) })
	}
	s.mu.Lock()
	s.current = r
	s.mu.Unlock()
	if previous != nil {
		previous.stopStreams() // console and change feed clients then reconnect to the new router
		previous.unref()
	}
}

func (s *server) handle(req *fasthttp.RequestCtx) {
	s.mu.RLock()
	r := s.current
	r.refCount.Add(1)
	s.mu.RUnlock()
	defer r.unref()
	r.Handle(req)
}

func (s *server) accept(c net.Conn) net.Conn {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.current.cfg.Trust.Accept(c)
}

// hasActiveRequests reports whether requests are under way.
func (s *server) hasActiveRequests() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.current.refCount.Load() > 1
}

// unref decrements the router's reference count, at the end of a request or when the router is replaced. At zero it
// stops the health checks.
func (r *Router) unref() {
	if r.refCount.Add(-1) == 0 {
		r.stopChecks()
	}
}

func (r *Router) checkAllRegions(ctx context.Context) {
	parallel.ForEach(r.checkers, func(_ int, p *healthChecker) { p.check(ctx) })
}

// runCheckers runs the health checks until ctx ends, and then closes the connections to the regions.
func (r *Router) runCheckers(ctx context.Context) {
	defer r.table.close()
	parallel.ForEach(r.checkers, func(_ int, p *healthChecker) { p.run(ctx) })
}

// serve serves clients until ctx ends, and then gives requests in progress cfg.drainTimeout to finish.
func (s *server) serve(ctx context.Context, ln net.Listener, cfg Config, onStopped func()) error {
	server := httpserver.Server{
		Handler: s.handle, WrapConn: s.accept, MaxHeaderBytes: httpserver.MaxHeaderBytes,
		ErrorHandler: func(req *fasthttp.RequestCtx, err error) {
			req.Response.Header.Set("X-Routed-By", cfg.Region)
			refuse(req, refusalForReadError(err))
		},
		HeaderTimeout: cfg.HeaderTimeout, BodyTimeout: cfg.BodyTimeout, WriteTimeout: cfg.WriteTimeout,
		IdleTimeout: httpserver.IdleTimeout, DrainTimeout: cfg.drainTimeout(), MemoryBudget: httpserver.DefaultMemoryBudget, Log: cfg.Log,
	}
	return server.Run(ctx, ln, func() {
		if s.hasActiveRequests() {
			cfg.Log.Warn("stopped with requests under way", "waited", cfg.drainTimeout().Round(time.Second))
		}
		onStopped()
	})
}
