package router

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// Regions of build 528b526a refuse ticket and lastEventId. A browser needs named heartbeats from the next region too.
func TestFeed_ForwardsAcceptAndOnlyReleasedParameters(t *testing.T) {
	s := newStage(t)
	s.region["us"].set(func(a *actor) {
		a.handler = func(w http.ResponseWriter, r *http.Request) {
			next := map[string]string{"": "us=3", "us=3": "us=4"}[r.Header.Get("Last-Event-ID")]
			if next == "" {
				sendProblem(w, http.StatusBadRequest, "malformed", "The test has ended.")
				return
			}
			w.Header().Set("Content-Type", "text/event-stream")
			fmt.Fprintf(w, ": %s %s\nid: %s\n\n", r.URL.RawQuery, r.Header.Get("Accept"), next)
			w.(http.Flusher).Flush()
		}
	})
	got := s.exchange("GET", "/changes?prefix=a&after=us=1&ticket=x&lastEventId=us%3D2", "", "Accept", "text/event-stream")
	if want := ": after=us%3D2&prefix=a text/event-stream\n"; strings.Count(got.body, want) != 2 {
		t.Errorf("got %d %q, want %q twice", got.status, got.body, want)
	}
}
