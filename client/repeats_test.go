package client_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// script is an address that gives atomic batches the responses of its script, such as "503 reserved". The last one is repeated.
func script(t *testing.T, format string, responses ...string) (url string, asked *atomic.Int64) {
	asked = new(atomic.Int64)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if w.Header().Set("X-Format", format); r.Method == http.MethodGet {
			return
		}
		var status int
		var name string
		_, _ = fmt.Sscan(responses[min(int(asked.Add(1)), len(responses))-1], &status, &name)
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"type":"/problems/%s","line":1,"claimant":"attempt:a","version_vector":"us=7"}`, name)
	}))
	t.Cleanup(s.Close)
	return s.URL, asked
}

// What a caller learns about a batch with a claim, after responses that a healthy world does not give.
func TestAtomic_ReportsNoMoreThanItKnows(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for name, c := range map[string]struct {
		first, second []string
		ack           client.Ack
		is, not       error
	}{
		"nothing was written":       {[]string{"503 reserved"}, []string{"503 reserved"}, "", context.DeadlineExceeded, client.ErrUnknown},
		"reserved for a dead one":   {[]string{"504 unknown-outcome", "503 not-ready"}, []string{"503 reserved"}, "", client.ErrUnknown, context.DeadlineExceeded},
		"which comes back":          {[]string{"504 unknown-outcome", "409 taken"}, []string{"503 reserved"}, "", nil, client.ErrUnknown},
		"no majority":               {[]string{"504 not-acknowledged"}, []string{"503 reserved"}, "", client.ErrUnknown, client.ErrNotAcknowledged},
		"a majority, later":         {[]string{"504 not-acknowledged"}, []string{"409 taken"}, "", nil, client.ErrUnknown},
		"but perhaps not all":       {[]string{"504 not-acknowledged"}, []string{"409 taken"}, client.All, client.ErrNotAcknowledged, client.ErrUnknown},
		"after a 503, no repeat":    {[]string{"503 busy"}, []string{"409 taken"}, "", client.ErrTaken, client.ErrUnknown},
		"a release finds no handle": {[]string{"500 internal"}, []string{"404 absent"}, "", client.ErrUnknown, client.ErrNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first, _ := script(t, "4", c.first...)
			second, _ := script(t, "4", c.second...)
			s := sessionWithTimeout(t, 3*time.Second, first, second)
			_, err := s.Atomic(t.Context(), order("a"), client.With(c.ack))
			if c.is == context.DeadlineExceeded && errors.Is(err, client.ErrUnknown) { // the time ran out during an attempt, not between two
				_, err = s.Atomic(t.Context(), order("a"), client.With(c.ack))
			}
			if !errors.Is(err, c.is) || errors.Is(err, c.not) || err == nil && s.Seen() != "us=7" {
				t.Errorf("got %v, and has seen %q; want %v, and not %v", err, s.Seen(), c.is, c.not)
			}
		})
	}
}

// A build of format 3 knows deletions, and would write the lines one by one.
func TestAtomic_AnOlderBuildIsSentNone(t *testing.T) {
	t.Parallel()
	var plain client.Batch
	plain.Add("a", 1)
	for _, b := range []*client.Batch{&plain, order("a")} {
		for _, format := range []string{"", "3"} {
			older, asked := script(t, format, "200")
			if _, err := session(t, older).Atomic(t.Context(), b); !errors.Is(err, client.ErrOlderBuild) || !strings.Contains(err.Error(), "atomic") {
				t.Errorf("format %q: %v", format, err)
			}
			newer, _ := script(t, "4", "412 gone")
			if _, err := session(t, older, newer).Atomic(t.Context(), b); !errors.Is(err, client.ErrGone) {
				t.Errorf("format %q, and a new build: %v", format, err)
			}
			silent, _ := script(t, "4", "504 unknown-outcome")
			ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
			if _, err := session(t, silent, older).Atomic(ctx, b); errors.Is(err, client.ErrOlderBuild) || asked.Load() > 0 {
				t.Errorf("format %q: %v, and it was sent %d", format, err, asked.Load())
			}
			cancel()
		}
	}
}
