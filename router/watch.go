package router

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/api"
)

// watcher checks one region over the path its requests take.
type watcher struct {
	world  *world
	index  int
	limit  time.Duration // for an answer
	client http.Client
	wake   chan struct{} // a request failed: check now

	pinsDigest *string // of the region's pins as last read; nil before that
}

func newWatcher(w *world, i int) *watcher {
	return &watcher{
		world: w, index: i, wake: make(chan struct{}, 1), limit: w.regions[i].distance + w.cfg.CheckSlack,
		client: http.Client{
			Transport:     &http.Transport{DialContext: w.regions[i].upstream.dial}, // its own connection, so that checks do not queue behind requests
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
}

// A router that no client has asked for quietAfter checks ready regions less often: calm times the interval.
const quietAfter, calm = 10 * time.Second, 12

// run checks until ctx ends. A region in doubt is checked again without a pause.
func (p *watcher) run(ctx context.Context) {
	defer p.client.CloseIdleConnections()
	interval := p.world.cfg.CheckInterval
	due := time.Now().Add(interval)
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-time.After(time.Until(due)):
			p.world.regions[p.index].upstream.closeIdle(idleLimit)
			p.world.regions[p.index].feeds.closeIdle(idleLimit)
			if due = now.Add(interval); p.world.calm(p.index) {
				due = now.Add(calm * interval)
			}
		case <-p.wake:
			if soon := time.Now().Add(interval); soon.Before(due) {
				due = soon
			}
		}
		for p.check(ctx) {
		}
	}
}

// now asks for a check at once.
func (p *watcher) now() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// check asks the region once, and reports whether that left it in doubt.
func (p *watcher) check(ctx context.Context) (doubt bool) {
	start := time.Now()
	v, reason := p.ask(ctx)
	if ctx.Err() != nil {
		return false
	}
	p.world.metrics.checks[p.index].Observe(time.Since(start).Seconds())
	return p.world.check(p.index, v, reason, start)
}

func (p *watcher) ask(ctx context.Context) (verdict, string) {
	limited, cancel := dial.Within(ctx, p.limit)
	defer cancel()
	resp, body, err := request.Request{Method: http.MethodGet, Path: readyPath}.Send(limited, &p.client, "http://"+p.world.regions[p.index].addr)
	switch {
	case err != nil:
		return failure(err)
	case resp.StatusCode == http.StatusOK:
		if err := p.learnPins(ctx, resp.Header.Get(api.PinsHeader)); err != nil {
			return failure(err)
		}
		format := request.ParseFormat(resp.Header.Get(request.FormatHeader))
		p.world.regions[p.index].upstream.format.Store(int64(format))
		p.world.regions[p.index].readiness.Store(&readiness{resp.Header, body})
		return good, ""
	}
	return denied, fmt.Sprintf("answers %d: %s", resp.StatusCode, explain(body))
}

// failure distinguishes a region that is down from one that may only be late.
func failure(err error) (verdict, string) {
	var timeout net.Error
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return denied, "refuses connections"
	case errors.As(err, &timeout) && timeout.Timeout():
		return unanswered, "does not answer in time"
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return unanswered, "closes connections without an answer"
	}
	return unanswered, err.Error()
}

// explain is the detail of a problem, or the first line of another answer.
func explain(body []byte) string {
	if p := readProblem(body); p.Detail != "" {
		return p.Detail
	}
	line, _, _ := bytes.Cut(bytes.TrimSpace(body), []byte("\n"))
	return string(line[:min(len(line), 200)])
}
