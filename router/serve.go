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

// Run is Serve with one router.
func (r *Router) Run(ctx context.Context, ln net.Listener) error { return Serve(ctx, ln, r, nil) }

// Serve answers clients on ln until ctx ends: by r, and then by each router that comes from next.
// A router first checks each region once. The one before it finishes its requests, and is closed.
// Serve closes ln.
func Serve(ctx context.Context, ln net.Listener, r *Router, next <-chan *Router) error {
	g, ctx := errgroup.WithContext(ctx)
	open, closed := context.WithCancel(context.WithoutCancel(ctx)) // requests under way outlast ctx
	s := &server{group: g, local: loopback.Address(ln.Addr())}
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

// server has one router after another answer requests.
type server struct {
	group *errgroup.Group
	local bool // only this machine can reach it

	mu      sync.RWMutex // a request begins before a change of the router, or after it
	present *Router
}

// use has r answer new requests, once it has checked each region. It checks them until open ends,
// or until it is replaced and has answered its last request.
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
		former.hide() // browsers connect again, and get the page of r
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

// leave is called at the end of each request, and when another router takes the next ones.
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

// watch checks the regions until ctx ends, and then closes the connections to them.
func (r *Router) watch(ctx context.Context) {
	defer r.world.close()
	var watchers sync.WaitGroup
	defer watchers.Wait()
	for _, p := range r.watchers {
		watchers.Go(func() { p.run(ctx) })
	}
}

// serve answers until ctx ends, and then gives the requests under way drainTimeout.
func (s *server) serve(ctx context.Context, ln net.Listener, cfg Config, end func()) error {
	server := httpserver.Server{
		Answer: s.answer, Accept: s.accept, MaxHead: httpserver.MaxHead,
		Refuse: func(req *fasthttp.RequestCtx, err error) {
			req.Response.Header.Set("X-Routed-By", cfg.Region)
			refuse(req, unreadable(err))
		},
		HeadTimeout: cfg.HeadTimeout, BodyTimeout: cfg.BodyTimeout, WriteTimeout: cfg.WriteTimeout,
		IdleTimeout: httpserver.IdleTimeout, DrainTimeout: drainTimeout, Room: httpserver.RoomForBodies, Log: cfg.Log,
	}
	return server.Run(ctx, ln, func() {
		if s.busy() {
			cfg.Log.Warn("stopped with requests under way", "waited", drainTimeout)
		}
		end()
	})
}
