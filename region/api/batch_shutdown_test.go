package api_test

import (
	"context"
	"net"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// slowChunks takes 50 ms for each chunk, and calls onChunk at its start.
type slowChunks struct {
	*fakeregion.Region
	onChunk func()
}

func (s slowChunks) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	s.onChunk()
	time.Sleep(50 * time.Millisecond)
	return s.Region.DoAll(ctx, ws)
}

func TestAPI_AShutdownEndsBatchesAfterItsGrace(t *testing.T) {
	tier.WithoutRaceDetector(t) // With it, a busy machine needs longer for these lines than a shutdown waits.
	const lines = 10_000
	for name, c := range map[string]struct {
		grace                        time.Duration
		hasPeers, fails, wantRefusal bool
	}{
		"alone, in time":       {},
		"alone, too long":      {grace: time.Millisecond, wantRefusal: true},
		"after a failure":      {fails: true, wantRefusal: true},
		"with peers, in time":  {hasPeers: true},
		"with peers, too long": {grace: time.Millisecond, hasPeers: true, wantRefusal: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			body, stored := batchDuringShutdown(t, lines, c.grace, c.hasPeers, c.fails)
			written, refused := strings.Count(body, `"status":200`), strings.Count(body, "/problems/not-ready")
			if written+refused != lines || stored != strconv.Itoa(written) || (refused > 0) != c.wantRefusal {
				t.Errorf("of %d lines, %d have 200 and %d are refused; the counter is %s", lines, written, refused, stored)
			}
		})
	}
}

// batchDuringShutdown sends a batch of increments, and stops the API during its first chunk, in the order of a region with
// or without peers. It returns the response and the counter's value.
func batchDuringShutdown(t *testing.T, lines int, grace time.Duration, hasPeers, fails bool) (body, stored string) {
	signal, stop := context.WithCancel(t.Context())
	defer stop()
	serving, cancel := httpserver.WithShutdownDelay(signal, 0)
	defer cancel()
	if fails {
		serving = signal // The context ends without a graceful shutdown.
	}
	m, begun := fakeregion.New("us"), make(chan struct{})
	a := build(t, m, api.Config{BatchShutdownGrace: grace}, func(p *api.Backends) {
		p.Writer = slowChunks{m, sync.OnceFunc(func() { close(begun) })}
	})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		if <-begun; hasPeers {
			_ = a.StopWrites(t.Context()) // It fails only once the test has ended.
		}
		stop()
	}()
	ended := make(chan error, 1)
	go func() { ended <- a.Run(serving, l) }()
	_, body = ask(t, "http://"+l.Addr().String(), "POST /batch", strings.Repeat(`{"op":"counter.incr","key":"a"}`+"\n", lines))
	if err := <-ended; err != nil {
		t.Error(err)
	}
	value, _ := m.Counter(t.Context(), "a")
	return body, string(value)
}
