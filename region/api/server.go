package api

import (
	"context"
	"errors"
	"net"
	"os"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/httpserver"
)

// shutdownDrainTimeout is how long requests in progress may take to finish at shutdown.
const shutdownDrainTimeout = 2 * time.Second

// Run serves requests on l until ctx is cancelled. It then gives requests in progress shutdownDrainTimeout to finish, and closes
// all connections. It must be called only once.
func (a *API) Run(ctx context.Context, l net.Listener) error {
	calls, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	defer a.dropAllTransfers()
	a.deadlines, a.servingCtx = newDeadlineCache(calls), ctx
	defer context.AfterFunc(ctx, func() {
		if httpserver.ShuttingDown(ctx) {
			a.endBatchesAfterGrace()
		} else {
			a.endBatches() // The region has failed, and waits only for shutdownDrainTimeout.
		}
	})()
	server := httpserver.Server{
		Handler: a.ServeRequest, ErrorHandler: a.rejectUnreadable, WrapConn: a.cfg.Trust.Accept, MaxHeaderBytes: httpserver.MaxForwardedHeaderBytes,
		HeaderTimeout: a.cfg.HeaderTimeout, BodyTimeout: a.cfg.BodyTimeout, WriteTimeout: a.cfg.WriteTimeout,
		IdleTimeout: a.cfg.IdleTimeout, DrainTimeout: shutdownDrainTimeout, MemoryBudget: httpserver.DefaultMemoryBudget, Log: a.cfg.Logger,
	}
	return server.Run(ctx, l, end)
}

// rejectUnreadable responds to input that the server could not read as an HTTP request.
func (a *API) rejectUnreadable(req *fasthttp.RequestCtx, err error) {
	c := a.beginCall(req, time.Now())
	c.respondError(readErrorProblem(err))
	c.finish(false)
}

// readErrorProblem maps an error from reading a request to an error response.
func readErrorProblem(err error) *problem {
	if small := (*fasthttp.ErrSmallBuffer)(nil); errors.As(err, &small) {
		return problemHeadersTooLarge.withDetail("Send at most %d bytes of request line and headers.", httpserver.MaxHeaderBytes)
	}
	if errors.Is(err, httpserver.ErrTooManyConns) {
		return problemBusy.withDetail("Nothing was done: the region has too many connections. Try again in a second, here or in another region.")
	}
	if errors.Is(err, httpserver.ErrBodyQueueTimeout) {
		return problemBusy.withDetail("Nothing was done: the region receives more data than it can read. Try again in a second, here or in another region.")
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return problemRequestTimeout.withDetail("Send the request again on a new connection, without pauses and at 1 KiB/s at least.")
	}
	return problemMalformed.withDetail("Send a whole HTTP/1.1 request: %.200v.", err)
}

// ServeRequest handles one HTTP request.
func (a *API) ServeRequest(req *fasthttp.RequestCtx) {
	c := a.beginCall(req, req.Time())
	defer c.recoverPanic()
	if err := c.serve(); err != nil {
		c.respondError(err)
	}
	if !c.streaming {
		c.finish(false)
	}
}
