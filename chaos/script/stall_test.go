package script_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/script"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Commits of eu hang, and reads do not; healing ends it, also if the database was killed meanwhile.
func stallEach(t *testing.T, w *chaos.World) {
	for mode, least := range map[string]time.Duration{"write": responseTimeout, "answer": responseTimeout, "slow": 100 * time.Millisecond} {
		fault, err := w.StallCommits([]string{"eu"}, mode)
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			do(t, fault.Inject)
		}
		if got := w.Status(t.Context()).Regions[1].Postgres; got != chaos.CommitsStalled {
			t.Errorf("%s: the database is %q, want it stalled", mode, got)
		}
		regiontest.Eventually(t, 5*time.Second, func() string { // Postgres reads its settings in its own time
			return cmp.Or(quick(t, w, mode, least), quick(t, w, mode, least))
		})
		regiontest.Eventually(t, 5*time.Second, func() string { // A busy machine delays some reads; a stall would delay all.
			if took := took(t, w, http.MethodGet, "/counter/kept"); took >= least {
				return fmt.Sprintf("%s: a read took %v", mode, took)
			}
			return ""
		})
		do(t, fault.Heal)
		play(t, w, "start eu")
		whole(t, w)
	}
	play(t, w, "stall eu -mode answer", "kill postgres-eu", "heal eu", "start eu")
	whole(t, w)
}

// quick describes a write at eu that took less.
func quick(t *testing.T, w *chaos.World, mode string, least time.Duration) string {
	if took := took(t, w, http.MethodPost, "/counter/stalled/incr"); took < least {
		return fmt.Sprintf("%s: a write took %v", mode, took)
	}
	return ""
}

// responseTimeout bounds the wait for a response.
const responseTimeout = 300 * time.Millisecond

// took is how long eu takes to respond.
func took(t *testing.T, w *chaos.World, method, path string) time.Duration {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), responseTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "http://"+w.Topology.Regions[1].HTTP+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Close = true
	begun := time.Now()
	if resp, err := http.DefaultClient.Do(req); err == nil {
		resp.Body.Close()
	}
	return time.Since(begun)
}

// play does commands one after the other.
func play(t *testing.T, w *chaos.World, commands ...string) {
	t.Helper()
	scenario, err := script.Load(write(t, "at 0s "+strings.Join(commands, "\nat 0s ")), w)
	if err != nil {
		t.Fatal(err)
	}
	if err := scenario.Play(t.Context(), t.Output(), 1); err != nil {
		t.Fatal(err)
	}
}

func do(t *testing.T, all ...func(context.Context) error) {
	t.Helper()
	for _, one := range all {
		if err := one(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}
