// Package httpserver has fasthttp answer HTTP clients, as regions and routers do, and adds what fasthttp
// does not do: a client may be slow while it goes on sending or reading, one that is refused while it sends can
// read its answer, the bodies of all have a limit, a stop closes every connection, and a process with too many
// files goes on listening.
package httpserver

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/valyala/fasthttp"
)

const (
	// MaxHead is how many bytes of a request line and its headers a client may send.
	MaxHead = 16 << 10
	// MaxPassedHead is how many of them a region takes: a router adds a version vector, which has 2 KiB
	// for a hundred logs, and a byte for each header that is written without a space.
	MaxPassedHead = MaxHead + 8<<10
	// IdleTimeout is longer than load balancers keep an idle connection, which is up to 600 s: they would
	// send a request while the server closes it. Clients in Pangea close theirs after a minute at most.
	IdleTimeout = 11 * time.Minute
	// BodyTimeout and WriteTimeout are what regions and routers have for Server's fields.
	BodyTimeout, WriteTimeout = 30 * time.Second, time.Minute
)

// lingering is how long a worker without a connection stays. It is also the time between two looks
// for such workers, each of which wakes an idle process.
const lingering = 5 * time.Second

// Server has a time limit for everything that a client does. All fields but Accept, MaxConns and MaxLasting are required.
type Server struct {
	Answer func(*fasthttp.RequestCtx)
	// Refuse answers what is not a request.
	Refuse func(*fasthttp.RequestCtx, error)
	// Accept returns what is read and written in place of a client's connection, such as one with TLS.
	Accept func(net.Conn) net.Conn

	MaxConns     int           // defaults to the constant
	MaxLasting   int           // defaults to the constant
	MaxHead      int           // bytes of a request line and its headers; a buffer of each connection
	HeadTimeout  time.Duration // for them, and for the first request on a connection
	BodyTimeout  time.Duration // for each share of a body
	WriteTimeout time.Duration // for each share of an answer to be taken
	IdleTimeout  time.Duration // between requests
	DrainTimeout time.Duration // for the requests under way when the server stops
	Room         int64         // bytes that large bodies may have together

	Log *slog.Logger // hears of clients' mistakes, at the level debug
}

// Run answers clients on l until ctx ends. It then lets the requests under way finish for
// DrainTimeout, calls end, which must end the rest, and closes every connection.
func (s *Server) Run(ctx context.Context, l net.Listener, end func()) error {
	server, conns := s.server(), newConns(l, s)
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(conns) }()
	var err error
	select {
	case err = <-failed:
		err = fmt.Errorf("serve HTTP on %s: %w", l.Addr(), cmp.Or(err, net.ErrClosed))
	case <-ctx.Done():
	}
	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.DrainTimeout)
	defer cancel()
	defer time.AfterFunc(lastWords, conns.closeLasting).Stop()
	_ = server.ShutdownWithContext(drain) // what is left of it, the next two lines end
	end()
	conns.close()
	return err
}

func (s *Server) server() *fasthttp.Server {
	return &fasthttp.Server{
		Handler:        s.answer,
		ErrorHandler:   s.refuse,
		HeaderReceived: s.bodyTime,
		ConnState:      func(c net.Conn, state fasthttp.ConnState) { c.(*conn).enter(state) },
		// Answer reads the body itself, if at all, and bounds it.
		StreamRequestBody:            true,
		MaxRequestBodySize:           1, // that are read before
		DisablePreParseMultipartForm: true,
		ReadBufferSize:               s.MaxHead,
		ReadTimeout:                  s.HeadTimeout,
		IdleTimeout:                  s.IdleTimeout,
		MaxIdleWorkerDuration:        lingering,
		ReduceMemoryUsage:            true, // an idle connection keeps the buffer of MaxHead only
		CloseOnShutdown:              true,
		NoDefaultServerHeader:        true,
		NoDefaultContentType:         true,
		SecureErrorLogMessage:        true,
		Logger:                       debugLog{s.Log},
	}
}

// bodyTime gives a body more time than its head had.
func (s *Server) bodyTime(head *fasthttp.RequestHeader) (c fasthttp.RequestConfig) {
	if head.ContentLength() > 0 || head.ContentLength() == -1 { // -1 is chunked
		c.ReadTimeout = s.BodyTimeout
	}
	return c
}

// refuse gives a client that has sent nothing no answer: it would take it for the one to its next
// request.
func (s *Server) refuse(req *fasthttp.RequestCtx, err error) {
	c := req.Conn().(*conn)
	if !c.heard {
		_ = c.plain.Close()
		return
	}
	s.Refuse(req, unquoted{err})
	c.sending.Store(true)
}
