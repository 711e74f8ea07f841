package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/topology"
)

// Reply is what a region has answered to a request of the page. A refusal is a reply like any other: the page shows it.
type Reply struct {
	Region  string          `json:"region"`
	Status  int             `json:"status"`
	Seconds float64         `json:"seconds"`           // that it took
	Answer  json.RawMessage `json:"answer"`            // the region's, or {"detail"} if the console speaks for it
	Expires string          `json:"expires,omitempty"` // the header X-Expires
}

const (
	maxAsking    = 16      // requests of pages at once
	maxReply     = 4 << 20 // bytes
	replyTimeout = 10 * time.Second
	readTimeout  = 3 * time.Second // a region that hangs must not hide the others for long
)

// ask sends a request to a region's own address, also while its links are cut.
func (c *Console) ask(ctx context.Context, to topology.Region, r request.Request) Reply {
	timeout := replyTimeout
	if r.Reads() {
		timeout = readTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	begun := time.Now()
	resp, body, err := r.Send(ctx, c.client, "http://"+to.HTTP)
	tooLarge := (*http.MaxBytesError)(nil)
	switch {
	case errors.As(err, &tooLarge):
		return refused(to.Name, http.StatusRequestEntityTooLarge, "The console shows up to %d MiB: ask a router.", maxReply>>20)
	case err != nil && r.Reads():
		return refused(to.Name, http.StatusGatewayTimeout, "%s does not answer (%s).", to.Name, reason(err))
	case err != nil:
		return refused(to.Name, http.StatusGatewayTimeout, "%s does not answer (%s). The write may stand: look before you repeat it.", to.Name, reason(err))
	case !json.Valid(body):
		return refused(to.Name, http.StatusBadGateway, "%s has answered %s, and no JSON.", to.Name, resp.Status)
	}
	return Reply{to.Name, resp.StatusCode, time.Since(begun).Seconds(), body, resp.Header.Get("X-Expires")}
}

func refused(region string, status int, format string, args ...any) Reply {
	detail, _ := json.Marshal(map[string]string{"detail": fmt.Sprintf(format, args...)}) // no text fails
	return Reply{Region: region, Status: status, Answer: detail}
}

// inEach calls do for all regions at once, and returns the results in their order.
func inEach[T any](regions []topology.Region, do func(topology.Region) T) []T {
	results := make([]T, len(regions))
	var asking sync.WaitGroup
	for i, r := range regions {
		asking.Go(func() { results[i] = do(r) })
	}
	asking.Wait()
	return results
}

// bounded guards a handler that asks regions, and refuses it while too many do.
func (c *Console) bounded(next http.HandlerFunc) http.Handler {
	return c.guard(func(w http.ResponseWriter, r *http.Request) {
		select {
		case c.asking <- struct{}{}:
			defer func() { <-c.asking }()
			next(w, r)
		default:
			problem.Write(w, http.StatusServiceUnavailable, "busy", fmt.Sprintf("%d requests of pages wait for regions: repeat this one later.", maxAsking))
		}
	})
}

// limited ends each answer after maxReply bytes.
type limited struct{ http.RoundTripper }

func (l limited) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(r)
	if err == nil {
		resp.Body = http.MaxBytesReader(nil, resp.Body, maxReply)
	}
	return resp, err
}

func send(w http.ResponseWriter, answer any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(answer) // who is gone needs no answer
}
