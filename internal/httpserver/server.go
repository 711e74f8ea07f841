// Package httpserver is the HTTP server of regions and routers. It wraps fasthttp, and adds:
//
//   - deadlines that are extended while a slow client makes progress;
//   - a lingering close, so that a client that is refused while sending can read the response;
//   - limits on the number of connections and on the total memory for bodies;
//   - a queue for bodies, so that a flood of them does not starve other work;
//   - a shutdown that closes every connection;
//   - retries of accept when file descriptors run out.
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
	// MaxHeaderBytes limits the size of a client's request line and headers.
	MaxHeaderBytes = 16 << 10
	// MaxForwardedHeaderBytes is a region's header size limit. It leaves room for what a router adds to a client's
	// headers, such as a version vector.
	MaxForwardedHeaderBytes = MaxHeaderBytes + 8<<10
	// IdleTimeout is longer than the idle timeouts of clients and load balancers (up to 600 s), so they close first.
	// Otherwise they might send a request just as the server closes the connection.
	IdleTimeout = 11 * time.Minute
	// BodyTimeout and WriteTimeout are the standard timeouts for receiving a request body and sending a response.
	BodyTimeout, WriteTimeout = 30 * time.Second, time.Minute
)

// workerIdleTimeout is how long fasthttp keeps an idle worker goroutine. A shorter one wakes an idle process more
// often.
const workerIdleTimeout = 5 * time.Second

// Server is an HTTP server with a timeout for every phase of a request. All fields except WrapConn, MaxConns and
// MaxStreams are required.
type Server struct {
	Handler func(*fasthttp.RequestCtx)
	// ErrorHandler writes the error response for a request that cannot be parsed or that exceeds the connection limit.
	ErrorHandler func(*fasthttp.RequestCtx, error)
	// WrapConn wraps each accepted connection, for example with TLS.
	WrapConn func(net.Conn) net.Conn

	MaxConns       int           // the limit of open connections; defaults to the constant MaxConns
	MaxStreams     int           // the limit of open-ended responses; defaults to the constant MaxStreams
	MaxHeaderBytes int           // the size limit of the request line and headers, and of each connection's read buffer
	HeaderTimeout  time.Duration // the time allowed for sending the headers, and for the first request on a connection
	BodyTimeout    time.Duration // each period of this length, the client must send its body at minBytesPerSecond on average
	WriteTimeout   time.Duration // each period of this length, the client must read the response at minBytesPerSecond on average
	IdleTimeout    time.Duration // the time allowed between requests on a connection
	DrainTimeout   time.Duration // the time allowed for requests in progress at shutdown
	MemoryBudget   int64         // the total bytes allowed for large bodies

	Log *slog.Logger // receives client errors, at debug level
}

// Run serves clients on l until ctx ends. It then gives requests in progress DrainTimeout to finish, calls abort, which
// must cancel the remaining requests, and closes every connection.
func (s *Server) Run(ctx context.Context, l net.Listener, abort func()) error {
	server, conns := s.newFastHTTPServer(), newListener(l, s)
	if down, _ := ctx.Value(shutdownKey{}).(shutdown); down.delay > 0 {
		defer context.AfterFunc(down.signal, func() { conns.keepAliveOff.Store(true) })()
	}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(conns) }()
	var err error
	select {
	case err = <-failed:
		err = fmt.Errorf("serve HTTP on %s: %w", l.Addr(), cmp.Or(err, net.ErrClosed))
	case <-ctx.Done():
	}
	timeout := s.DrainTimeout
	if ShuttingDown(ctx) {
		_ = l.Close() // first, because it would reset the clients that are just connecting anew
		conns.keepAliveOff.Store(true)
		time.Sleep(keepAliveGrace)
		timeout = max(timeout, gracefulDrainTimeout)
	}
	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	defer time.AfterFunc(streamShutdownGrace, conns.closeStreams).Stop()
	_ = server.ShutdownWithContext(drain) // requests that outlast the timeout are aborted below
	abort()
	conns.closeAll()
	return err
}

func (s *Server) newFastHTTPServer() *fasthttp.Server {
	return &fasthttp.Server{
		Handler:        s.handle,
		ErrorHandler:   s.handleReadError,
		HeaderReceived: s.requestConfig,
		ConnState:      func(c net.Conn, state fasthttp.ConnState) { c.(*conn).onStateChange(state) },
		// The handler reads the body itself, and enforces its own size limit.
		StreamRequestBody:            true,
		MaxRequestBodySize:           1, // with streaming, this only limits how much fasthttp reads before calling the handler
		DisablePreParseMultipartForm: true,
		ReadBufferSize:               s.MaxHeaderBytes,
		ReadTimeout:                  s.HeaderTimeout,
		IdleTimeout:                  s.IdleTimeout,
		MaxIdleWorkerDuration:        workerIdleTimeout,
		ReduceMemoryUsage:            true, // an idle connection keeps only its read buffer
		CloseOnShutdown:              true,
		NoDefaultServerHeader:        true,
		NoDefaultContentType:         true,
		SecureErrorLogMessage:        true,
		Logger:                       fasthttpDebugLogger{s.Log},
	}
}

// requestConfig switches to BodyTimeout once the headers of a request with a body have been read.
func (s *Server) requestConfig(head *fasthttp.RequestHeader) (c fasthttp.RequestConfig) {
	if head.ContentLength() > 0 || head.ContentLength() == chunkedLength {
		c.ReadTimeout = s.BodyTimeout
	}
	return c
}

// handleReadError responds to a request that fasthttp could not read. It sends nothing on an idle connection: the
// client would mistake the error for the response to its next request.
func (s *Server) handleReadError(req *fasthttp.RequestCtx, err error) {
	c := req.Conn().(*conn)
	if !c.receivedData {
		_ = c.rawConn.Close()
		return
	}
	s.ErrorHandler(req, redactedError{err})
	c.clientMayStillBeSending.Store(true)
}
