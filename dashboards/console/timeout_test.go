package console

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
)

// slowProcesses responds to each request for a status after a delay, and has no other routes.
type slowProcesses struct{ delay atomic.Int64 }

func (s *slowProcesses) wait(ctx context.Context) error {
	poll.Sleep(ctx, time.Duration(s.delay.Load()))
	return ctx.Err()
}

func (s *slowProcesses) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.HasSuffix(r.URL.Path, "/status") {
		return nil, io.EOF
	}
	if err := s.wait(r.Context()); err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(`{"ready":true}`))}, nil
}

func TestGather_WaitsForABusyProcessButRarelyForOneThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		processes := &slowProcesses{}
		cfg := Config{FetchProxyLinks: func(ctx context.Context) ([]ProxyLink, error) { return nil, processes.wait(ctx) }}
		g := newSnapshotGatherer(cfg.withDefaults(), &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "us:1", Router: "us:2"}}})
		g.client.Transport = processes
		defer g.close()
		type step struct {
			delay, took time.Duration
			down        bool
		}
		busy, hangs := step{2 * time.Second, 2 * time.Second, false}, step{time.Hour, 3 * time.Second, true}
		busyAfterAFailure := slices.Repeat([]step{{2 * time.Second, time.Second, true}}, 9)
		for i, step := range slices.Concat([]step{busy, hangs}, busyAfterAFailure, []step{busy, busy, hangs, {0, 0, false}, busy}) {
			processes.delay.Store(int64(step.delay))
			s := g.gather(t.Context())
			if took := time.Since(s.At); took != step.took {
				t.Errorf("snapshot %d took %v, want %v", i, took, step.took)
			}
			for name, failure := range map[string]string{"region": s.Regions[0].Error, "router": s.Routers[0].Error, "toxiproxy": s.LinksError} {
				if (failure != "") != step.down {
					t.Errorf("in snapshot %d, the %s has the error %q", i, name, failure)
				}
			}
		}
	})
}
