package console_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// loadable is a console on a loopback address whose load counts how often it runs.
func loadable(t *testing.T, own *trust.Trust) (c *console.Console, running *atomic.Int32) {
	t.Helper()
	running = new(atomic.Int32)
	c, err := console.New(console.Config{Trust: own, ListenAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, GenerateLoad: func(ctx context.Context) error {
		running.Add(1)
		defer running.Add(-1)
		<-ctx.Done()
		return nil
	}}, aWorld())
	if err != nil {
		t.Fatal(err)
	}
	return c, running
}

func TestLoad_RunsOnceAndEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, running := loadable(t, nil)
		ctx, stop := context.WithCancel(t.Context())
		go func() { _ = c.Run(ctx) }()
		runs := func(when string, want int32) {
			t.Helper()
			if synctest.Wait(); running.Load() != want {
				t.Errorf("%s: %d loads run, want %d", when, running.Load(), want)
			}
		}
		ask(t, c, "POST", "http://localhost/console/load", "", "Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site")
		ask(t, c, "POST", "http://evil.example/console/load", "")
		runs("other sites have asked", 0)
		got[console.LoadGeneratorStatus](t, c, "POST", "load", "")
		time.Sleep(4 * time.Minute)
		if left := got[console.LoadGeneratorStatus](t, c, "POST", "load", "").SecondsLeft; left != 60 {
			t.Errorf("after four minutes and a second start %v s are left, want 60", left)
		}
		runs("started twice", 1)
		time.Sleep(time.Minute)
		runs("after five minutes", 0)
		got[console.LoadGeneratorStatus](t, c, "POST", "load", "")
		runs("started again", 1)
		got[console.LoadGeneratorStatus](t, c, "DELETE", "load", "")
		runs("stopped", 0)
		got[console.LoadGeneratorStatus](t, c, "POST", "load", "")
		stop()
		runs("the router has stopped", 0)
	})
}

// TestGuard_ChecksTheRole also of a path that is spelled otherwise than the router's table has it.
func TestGuard_ChecksTheRole(t *testing.T) {
	c, _ := loadable(t, trusttest.LoadCredentials(t, trusttest.WithTLS(t, aWorld()), trust.Identity{Kind: trust.KindRouter, Name: "us"}))
	for request, need := range map[string]trust.Role{
		"GET record": trust.RoleReader, "POST record/mars": trust.RoleWriter, "POST restore/mars-1": trust.RoleOperator,
		"DELETE load": trust.RoleOperator, "GET erasures": trust.RoleEraser, "GET %65rasures": trust.RoleEraser,
	} {
		for role := trust.RoleNone; role <= trust.RoleOperator; role++ {
			method, path, _ := strings.Cut(request, " ")
			ctx, cancel := context.WithCancel(context.WithValue(t.Context(), trust.CallerContextKey{}, trust.Caller{Role: role}))
			cancel() // no region is to be asked
			w := httptest.NewRecorder()
			c.ServeHTTP(w, httptest.NewRequestWithContext(ctx, method, "http://localhost/console/"+path, nil))
			if refused := w.Code == http.StatusForbidden; refused != (role < need) {
				t.Errorf("%s as %s: got %d %s, and it needs %s", request, role, w.Code, w.Body, need)
			}
		}
	}
}
