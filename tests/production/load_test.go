//go:build production

package production

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/trend"
)

// errRefused stands for a 503 with Retry-After, or for a 503 in a line of a batch.
const errRefused = request.Reason("refused")

// send sends a request once. A write gets an idempotency key, as it does from Pangea's clients.
func send(region *client.Client, r request.Request) error {
	if !r.IsRead() {
		r.IdempotencyKey = request.NewIdempotencyKey()
	}
	return sendUnchanged(region, r)
}

// sendUnchanged returns an error unless the request succeeds, in all of its lines if it is a batch.
func sendUnchanged(region *client.Client, r request.Request) error {
	var body bytes.Buffer
	response, err := region.Do(r, &body)
	_, problem, hasProblem := bytes.Cut(body.Bytes(), []byte("/problems/"))
	switch {
	case err != nil, response.Status == http.StatusOK && !hasProblem:
		return err
	case response.Status == http.StatusServiceUnavailable && response.HasRetryAfter,
		response.Status == http.StatusOK && bytes.Contains(body.Bytes(), []byte(`"status":503`)):
		return errRefused
	}
	return fmt.Errorf("%s %s: %d %.200s", r.Method, r.Path, response.Status, problem)
}

func batchOf(lines int, line func(i int) string) request.Request {
	var body []byte
	for i := range lines {
		body = append(append(body, line(i)...), '\n')
	}
	return request.Batch(body)
}

// result describes the calls of one load. Latencies are in milliseconds.
type result struct {
	Served, Refused trend.Summary
	Elapsed         time.Duration
	Failure         string // the first error other than a refusal
}

func (r result) perSecond() float64 { return float64(r.Served.Count) / r.Elapsed.Seconds() }

func (r result) String() string {
	return fmt.Sprintf("%5.0f/s  p50 %6.1f  p99 %6.1f ms", r.perSecond(), r.Served.Median, r.Served.P99)
}

// allServed fails the test unless there were calls, and all succeeded. It returns r.
func (r result) allServed(t *testing.T) result {
	t.Helper()
	if r.Served.Count == 0 || r.Refused.Count > 0 || r.Failure != "" {
		t.Errorf("%d calls were served and %d refused; the first failure: %s", r.Served.Count, r.Refused.Count, cmp.Or(r.Failure, "none"))
	}
	return r
}

// recorder collects the outcomes of concurrent calls.
type recorder struct {
	mu              sync.Mutex
	served, refused []float64
	failure         string
}

func (r *recorder) record(due time.Time, err error) {
	millis := 1000 * time.Since(due).Seconds()
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case err == nil:
		r.served = append(r.served, millis)
	case errors.Is(err, errRefused):
		r.refused = append(r.refused, millis)
	case r.failure == "":
		r.failure = err.Error()
	}
}

func (r *recorder) resultSince(begun time.Time) result {
	return result{Elapsed: time.Since(begun), Served: trend.Summarise(r.served), Refused: trend.Summarise(r.refused), Failure: r.failure}
}

// closedLoop has each client repeat the call for the duration, and waits for the last calls.
func closedLoop(ctx context.Context, clients int, duration time.Duration, call func() error) result {
	var outcomes recorder
	var calls sync.WaitGroup
	begun := time.Now()
	for range clients {
		calls.Go(func() {
			for ctx.Err() == nil && time.Since(begun) < duration {
				outcomes.record(time.Now(), call())
			}
		})
	}
	calls.Wait()
	return outcomes.resultSince(begun)
}

// maxInFlight bounds an open loop. It is twice the number of writes that a region queues.
const maxInFlight = 8192

// openLoop starts calls on a fixed schedule, and waits for them. Latency counts from when a call was due.
func openLoop(ctx context.Context, perSecond float64, duration time.Duration, call func() error) result {
	var outcomes recorder
	var calls errgroup.Group
	calls.SetLimit(maxInFlight)
	begun := time.Now()
	gen.SendAtRate(ctx, begun, perSecond, uint64(perSecond*duration.Seconds()), func(_ uint64, due time.Time) {
		calls.Go(func() error {
			outcomes.record(due, call())
			return nil
		})
	})
	_ = calls.Wait()
	return outcomes.resultSince(begun)
}

// compare measures the rates of ours and of a reference by turns. The median of their ratios must reach the target.
func compare[T any](t *testing.T, target float64, ours, reference T, measure func(T) (perSecond float64, text string)) {
	t.Helper()
	var ratios []float64
	for round := range setting(t, "PANGEA_ROUNDS", 3) {
		sides, rates, texts := [2]T{ours, reference}, [2]float64{}, [2]string{}
		for _, i := range []int{round % 2, 1 - round%2} {
			rates[i], texts[i] = measure(sides[i])
		}
		ratios = append(ratios, rates[0]/rates[1])
		t.Logf("%s | against %s", texts[0], texts[1])
	}
	ratio := trend.Summarise(ratios)
	if t.Logf("ratio %s, target %.2f", ratio.FormatRange("%.2f"), target); ratio.Median < target {
		t.Error("the rate is below its target")
	}
}
