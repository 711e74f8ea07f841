package client_test

import (
	"context"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
)

func TestConnections_AreBoundedApartFromFeeds(t *testing.T) {
	t.Parallel()
	const limit = 256
	var calls sync.WaitGroup
	arrived, release := make(chan struct{}, limit+1), make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" { // Slow calls start probes, which have their own connections.
			return
		}
		if r.URL.Path == "/changes" {
			w.Header().Set("Content-Type", "text/event-stream")
			_, _ = io.WriteString(w, "event: start\nid: us=1\ndata: {}\n\n")
			_ = http.NewResponseController(w).Flush()
		} else {
			arrived <- struct{}{}
		}
		<-release
		_, _ = io.WriteString(w, `{"value":1}`)
	}))
	defer server.Close()
	defer calls.Wait()
	defer close(release)
	s, _ := clientOf(t, client.Config{Timeout: time.Minute}, server.URL).Session("")
	next, stop := iter.Pull2(s.Watch(t.Context()))
	defer stop()
	_, err, _ := next()
	mustBe(t, err, nil)
	for i := range limit {
		calls.Go(func() { _, _ = s.Add(t.Context(), "a", 1) })
		select {
		case <-arrived:
		case <-time.After(30 * time.Second):
			t.Fatalf("only %d calls got a connection", i)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err = s.Add(ctx, "a", 1)
	mustBe(t, err, context.DeadlineExceeded)
	if len(arrived) > 0 || strings.Contains(err.Error(), "may have happened") {
		t.Errorf("a call beyond the limit was sent: %v", err)
	}
}

func TestSession_OnlyAReadShortensALongVector(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Version-Vector", "eu=101.9")
		_, _ = io.WriteString(w, `{"value":1}`)
	}))
	defer server.Close()
	long := "eu=9"
	for epoch := 2; epoch <= 101; epoch++ {
		long += fmt.Sprintf(",eu=%d.9", epoch)
	}
	s, err := clientOf(t, client.Config{}, server.URL).Session(long)
	mustBe(t, err, nil)
	mustBe(t, errorOf(s.Add(t.Context(), "a", 1)), nil)
	wantPrinted(t, long, s.Seen())
	mustBe(t, errorOf(s.Counter(t.Context(), "a")), nil)
	wantPrinted(t, "eu=101.9", s.Seen())
}
