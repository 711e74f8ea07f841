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

// drainTime is for the requests under way when the region stops.
const drainTime = 2 * time.Second

// Run answers clients on l until ctx is cancelled, which is a clean stop: it lets the
// requests under way finish, but not for ever, and closes every connection. It is called
// once.
func (a *API) Run(ctx context.Context, l net.Listener) error {
	calls, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	a.deadlines, a.serving = newDeadlines(calls), ctx
	server := httpserver.Server{
		Answer: a.Answer, Refuse: a.refuse, Accept: a.cfg.Trust.Accept, MaxHead: httpserver.MaxPassedHead,
		HeadTimeout: a.cfg.HeadTimeout, BodyTimeout: a.cfg.BodyTimeout, WriteTimeout: a.cfg.WriteTimeout,
		IdleTimeout: a.cfg.IdleTimeout, DrainTimeout: drainTime, Room: httpserver.RoomForBodies, Log: a.cfg.Logger,
	}
	return server.Run(ctx, l, end)
}

// refuse answers what is not a request.
func (a *API) refuse(req *fasthttp.RequestCtx, err error) {
	c := a.begin(req, time.Now())
	c.fail(unreadable(err))
	c.end(false)
}

// unreadable is the problem with a request that did not arrive whole.
func unreadable(err error) *problem {
	if small := (*fasthttp.ErrSmallBuffer)(nil); errors.As(err, &small) {
		return headTooLarge.because("Send at most %d bytes of request line and headers.", httpserver.MaxHead)
	}
	if errors.Is(err, httpserver.ErrCrowded) {
		return busy.because("Nothing was done: the region has too many connections. Try again in a second, here or in another region.")
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return tooSlow.because("Send the request again on a new connection, without pauses and at 1 KiB/s at least.")
	}
	return malformed.because("Send a whole HTTP/1.1 request: %.200v.", err)
}
