package stack_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region"
)

// A removed region ends when the others have its log. If it dies before, it has to come back first, however often
// somebody repeats the command.
func TestUpReportsARegionThatDiedWhileItWasLeaving(t *testing.T) {
	root := newBuiltRoot(t)
	s := openStack(t, root)
	up(t, s, s.ProcessNames())
	interrupted(t, root, s)
	if err := s.Start(t.Context(), "postgres-us"); err != nil {
		t.Fatal(err)
	}
	for begun := time.Now(); s.Alive("region-eu"); time.Sleep(50 * time.Millisecond) {
		if time.Since(begun) > 20*time.Second {
			t.Fatal("eu does not leave by itself")
		}
	}
	for _, change := range []func(root, name string) error{nil, stack.AddRegion} {
		if change != nil {
			if err := change(root, "eu"); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := openStack(t, root).Up(t.Context(), discardProgress); err != nil {
			t.Fatalf("eu has left: %v", err)
		}
	}
	interrupted(t, root, s)
	if err := errors.Join(s.Kill("region-eu"), s.Start(t.Context(), "postgres-us")); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := openStack(t, root).Up(t.Context(), discardProgress); !errors.Is(err, stack.ErrDecommissionIncomplete) {
			t.Errorf("up says %v", err)
		}
	}
	for _, change := range []func(root, name string) error{stack.AddRegion, stack.RemoveRegion} {
		if err := change(root, "eu"); err != nil {
			t.Fatal(err)
		}
		if _, err := openStack(t, root).Up(t.Context(), discardProgress); err != nil {
			t.Fatal(err)
		}
		if s.Alive("postgres-eu") && s.Alive("region-eu") {
			if err := s.Pause(t.Context(), "postgres-eu"); err != nil { // it cannot leave like that
				t.Fatal(err)
			}
		}
	}
	if got := counter(t, "http://"+s.Topology().Regions[0].HTTP+"/counter/kept"); got != 2 {
		t.Errorf("us has %d of the two writes of eu", got)
	}
}

// interrupted suspends the database of us, and removes eu: that cannot leave yet when `pangea up` is interrupted.
func interrupted(t *testing.T, root string, s *stack.Stack) {
	t.Helper()
	if err := s.Pause(t.Context(), "postgres-us"); err != nil {
		t.Fatal(err)
	}
	ask(t, http.MethodPost, "http://"+s.Topology().Regions[1].HTTP+"/counter/kept/incr")
	if err := stack.RemoveRegion(root, "eu"); err != nil {
		t.Fatal(err)
	}
	shortCtx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if _, err := openStack(t, root).Up(shortCtx, discardProgress); err == nil || errors.Is(err, stack.ErrDecommissionIncomplete) {
		t.Fatalf("us is suspended, and eu leaves: %v", err)
	}
}

func counter(t *testing.T, url string) int {
	t.Helper()
	var c struct{ Value int }
	if err := json.Unmarshal([]byte(ask(t, http.MethodGet, url)), &c); err != nil {
		t.Fatal(err)
	}
	return c.Value
}

// Who has opened the stack before topology.yaml changed starts a part with the present file, and notes that.
func TestStartReadsTheTopologyAgain(t *testing.T) {
	root := newBuiltRoot(t)
	before := openStack(t, root)
	up(t, before, before.ProcessNames())
	if err := before.Kill("region-us"); err != nil {
		t.Fatal(err)
	}
	edit(t, root, "us: 0-31", "us: 32-63")
	edit(t, root, "eu: 32-63", "eu: 0-31")
	if err := before.Start(t.Context(), "region-us"); err != nil {
		t.Fatal(err)
	}
	edit(t, root, "us: 32-63", "us: 0-31")
	edit(t, root, "eu: 0-31", "eu: 32-63")
	s := openStack(t, root)
	up(t, s, nil)
	var world region.WorldStatus
	if err := json.Unmarshal([]byte(ask(t, http.MethodGet, "http://"+s.Topology().Regions[0].HTTP+"/world")), &world); err != nil {
		t.Fatal(err)
	}
	if want := s.Topology().World().Digest; world.TopologyDigest != want {
		t.Errorf("us runs with topology.yaml %s, and the file is %s", world.TopologyDigest, want)
	}
}
