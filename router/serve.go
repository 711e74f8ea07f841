package router

import (
	"context"
	"net"
	"sync"

	"github.com/valyala/fasthttp"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/loopback"
)

// Run calls Serve with r as the only router.
func (r *Router) Run(ctx context.Context, ln net.Listener) error { return Serve(ctx, ln, r, nil) }

// Serve serves clients on ln until ctx ends, first with r and then with each router received from next. A new router
// checks every region once before it takes over. The previous router finishes its requests and is then closed. Serve
// closes ln.
func Serve(ctx context.Context, ln net.Listener, r *Router, next <-chan *Router) error {
	g, ctx := errgroup.WithContext(ctx)
	open, closed := context.WithCancel(context.WithoutCancel(ctx)) // requests under way outlast ctx
	s := &server{group: g, local: loopback.IsAddress(ln.Addr())}
	s.use(ctx, open, r)
	g.Go(func() error {
		return s.serve(ctx, ln, r.cfg, closed)
	})
	g.Go(func() error {
		for {
			select {
			case r := <-next:
				s.use(ctx, open, r)
				r.cfg.Log.Info("topology.yaml applied", "regions", r.world.names())
			case <-ctx.Done():
				return nil
			}
		}
	})
	return g.Wait()
}

// server passes requests to the current Router, which is replaced when the topology changes.
type server struct {
	group *errgroup.Group
	local bool // the server listens on a loopback address

	mu      sync.RWMutex // makes reading current and taking a reference to it atomic
	present *Router
}

// switchTo makes r the current router after checking each region once. The health checks of r continue until open ends,
// or until r has been replaced and has finished its last request.
func (s *server) use(ctx, open context.Context, r *Router) {
	former := s.present
	if former != nil {
		r.world.follow(former.world)
	}
	r.checkEach(ctx)
	open, r.retire = context.WithCancel(open)
	ctx, r.hide = context.WithCancel(ctx)
	r.endFeeds(ctx)
	r.local = s.local
	r.users.Store(1)
	s.group.Go(func() error { r.watch(open); return nil })
	s.group.Go(func() error { return r.cfg.Trust.Watch(open) })
	if r.cfg.Console != nil {
		s.group.Go(func() error { return r.cfg.Console.Run(ctx) })
	}
	s.mu.Lock()
	s.present = r
	s.mu.Unlock()
	if former != nil {
		former.hide() // browsers reconnect, and reach the console of r
		former.leave()
	}
}

func (s *server) answer(req *fasthttp.RequestCtx) {
	s.mu.RLock()
	r := s.present
	r.users.Add(1)
	s.mu.RUnlock()
	defer r.leave()
	r.Answer(req)
}

func (s *server) accept(c net.Conn) net.Conn {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.present.cfg.Trust.Accept(c)
}

// busy reports whether requests are under way.
func (s *server) busy() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.present.users.Load() > 1
}

// unref drops a reference to r, at the end of a request or when r is replaced. Dropping the last reference stops the
// health checks.
func (r *Router) leave() {
	if r.users.Add(-1) == 0 {
		r.retire()
	}
}

func (r *Router) checkEach(ctx context.Context) {
	var checks sync.WaitGroup
	for _, p := range r.watchers {
		checks.Go(func() { p.check(ctx) })
	}
	checks.Wait()
}

// runCheckers runs the health checks until ctx ends, and then closes the connections to the regions.
func (r *Router) watch(ctx context.Context) {
	defer r.world.close()
	var watchers sync.WaitGroup
	defer watchers.Wait()
	for _, p := range r.watchers {
		watchers.Go(func() { p.run(ctx) })
	}
}

// serve serves clients until ctx ends, and then gives requests in progress drainTimeout to finish.
func (s *server) serve(ctx context.Context, ln net.Listener, cfg Config, end func()) error {
	server := httpserver.Server{
		Answer: s.answer, Accept: s.accept, MaxHeaderBytes: httpserver.MaxHeaderBytes,
		Refuse: func(req *fasthttp.RequestCtx, err error) {
			req.Response.Header.Set("X-Routed-By", cfg.Region)
			refuse(req, unreadable(err))
		},
		HeaderTimeout: cfg.HeadTimeout, BodyTimeout: cfg.BodyTimeout, WriteTimeout: cfg.WriteTimeout,
		IdleTimeout: httpserver.IdleTimeout, DrainTimeout: drainTimeout, MemoryBudget: httpserver.DefaultMemoryBudget, Log: cfg.Log,
	}
	return server.Run(ctx, ln, func() {
		if s.busy() {
			cfg.Log.Warn("stopped with requests under way", "waited", drainTimeout)
		}
		end()
	})
}
