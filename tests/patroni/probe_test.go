//go:build patroni && linux

package patroni

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
)

const (
	probeInterval = 100 * time.Millisecond
	// probeTimeout is short, so that a request that hangs adds little to a measured outage.
	probeTimeout = time.Second
)

// probe is a client that sends a sequence of requests, and repeats each with its idempotency key until it succeeds.
// So no outcome stays unknown.
type probe struct {
	name   string
	client *client.Client
	stop   func() // lets the current request succeed, and ends the probe

	mu        sync.Mutex
	successes []success
	lastError error
}

// success describes the attempt with which a request succeeded.
type success struct {
	sent, answered time.Time
	region         string
}

func newClient(t *testing.T, target gen.Endpoint) *client.Client {
	c, err := target.Client(probeTimeout)
	must(t, err)
	return c
}

func startProbe(t *testing.T, name string, target gen.Endpoint, requestAt func(i int) request.Request) *probe {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	p := &probe{name: name, client: newClient(t, target), stop: func() { cancel(); running.Wait() }}
	running.Go(func() {
		for i := 0; poll.Sleep(ctx, probeInterval); i++ {
			if !p.send(t.Context(), requestAt(i)) && t.Context().Err() == nil {
				t.Errorf("%s have failed for %v: %v", name, waitLimit, p.lastError)
				return
			}
		}
	})
	t.Cleanup(p.stop)
	return p
}

// send repeats a request for up to waitLimit, and reports whether it has succeeded.
func (p *probe) send(ctx context.Context, r request.Request) bool {
	ctx, cancel := context.WithTimeout(ctx, waitLimit)
	defer cancel()
	r.IdempotencyKey = request.NewIdempotencyKey()
	return poll.Until(ctx, probeInterval, func() (bool, error) { return p.attempt(r), nil }) == nil
}

func (p *probe) attempt(r request.Request) bool {
	var body bytes.Buffer
	sent := time.Now()
	response, err := p.client.Do(r, &body)
	if err == nil && response.Status != http.StatusOK {
		err = fmt.Errorf("status %d: %s", response.Status, &body)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lastError = err; err == nil {
		p.successes = append(p.successes, success{sent, time.Now(), response.ServedBy})
	}
	return err == nil
}

// awaitSuccess waits for the first success of an attempt that was sent after the given time, and returns its time.
func (p *probe) awaitSuccess(t *testing.T, after time.Time) (answered time.Time) {
	t.Helper()
	eventually(t, func(context.Context) error {
		p.mu.Lock()
		defer p.mu.Unlock()
		i := slices.IndexFunc(p.successes, func(s success) bool { return s.sent.After(after) })
		if i < 0 {
			return fmt.Errorf("%s still fail: %w", p.name, p.lastError)
		}
		answered = p.successes[i].answered
		return nil
	})
	return answered
}

// longestGap returns the longest period without a success between the given time and now.
func (p *probe) longestGap(since time.Time) (gap time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.successes {
		if s.answered.After(since) {
			gap, since = max(gap, s.answered.Sub(since)), s.answered
		}
	}
	return max(gap, time.Since(since))
}

// servedElsewhere returns how many requests regions other than eu have served in a period.
func (p *probe) servedElsewhere(from, to time.Time) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.successes {
		if s.region != "eu" && s.sent.After(from) && s.answered.Before(to) {
			n++
		}
	}
	return n
}
