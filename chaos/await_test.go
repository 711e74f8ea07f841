package chaos_test

import (
	"strings"
	"testing"
	"time"
)

// Await returns as soon as the region is in the state, and goes on without it in the end.
func TestAwait(t *testing.T) {
	w := world(t)
	for _, part := range words("postgres-eu", "region-eu") {
		if err := w.Processes.Start(t.Context(), part); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ region, state, says string }{
		{"eu", "ready", ""},
		{"us", "unready", ""}, // it is dead
		{"eu", "unready", "timed out after 300ms without seeing that eu does not serve: continuing\n"},
		{"eu", "joins", "that eu installs a snapshot: continuing"},
		{"us", "ready", "that us serves: continuing"},
		{"eu", "behind", ""},
		{"ap", "salvages", "that ap replays"},
		{"eu", "salvages", ""},
	} {
		var progress strings.Builder
		w.Progress = &progress
		act, err := w.AwaitState(words(c.region, c.state), 300*time.Millisecond)
		if err != nil {
			t.Fatal(err)
		}
		begun := time.Now()
		if err := act.Do(t.Context()); err != nil {
			t.Errorf("%s %s: %v", c.region, c.state, err)
		}
		if got := progress.String(); !strings.Contains(got, c.says) || (got == "") != (c.says == "") {
			t.Errorf("%s %s: it says %q after %v, want %q", c.region, c.state, got, time.Since(begun), c.says)
		}
	}
}
