package stack_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/cli/status"
	"github.com/pangea-db/pangea/local/stack"
)

// TestFreshTakesNothing: a fresh stack begins with nothing stored, is refused beside the
// other one, and leaves that one's data alone, which a Down and an Up keep.
func TestFreshTakesNothing(t *testing.T) {
	root := newBuiltRoot(t)
	s := openStack(t, root)
	up(t, s, s.ProcessNames())
	counter := "http://" + s.Topology().Regions[0].HTTP + "/counter/kept"
	ask(t, http.MethodPost, counter+"/incr")
	if _, err := s.StartTemporaryStack(t.Context(), s.Topology(), discardProgress); err == nil || !strings.Contains(err.Error(), "pangea down") {
		t.Fatalf("beside the stack: got %v, want what to do", err)
	}
	if err := s.Down(t.Context(), discardProgress); err != nil {
		t.Fatal(err)
	}
	if got := names(t, s, status.Down); !slices.Equal(got, s.ProcessNames()) {
		t.Fatalf("after down, down are %v, want all", got)
	}
	for range 2 { // the second finds what the first left
		fresh := startFresh(t, s)
		if got := ask(t, http.MethodGet, counter); !strings.Contains(got, `"value":0`) {
			t.Fatalf("in the fresh stack: %s, want 0", got)
		}
		ask(t, http.MethodPost, counter+"/incr")
		if err := fresh.Down(t.Context(), discardProgress); err != nil {
			t.Fatal(err)
		}
	}
	up(t, s, s.ProcessNames())
	if got := ask(t, http.MethodGet, counter); !strings.Contains(got, `"value":1`) {
		t.Fatalf("after the fresh stacks: %s, want 1", got)
	}
	if err := s.Clean(t.Context(), discardProgress); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(root, ".pangea", "bench")); !os.IsNotExist(err) {
		t.Errorf("after clean, the fresh stack: %v, want it gone", err)
	}
}

// startFresh also checks that the world is the one that was asked for.
func startFresh(t *testing.T, s *stack.Stack) *stack.Stack {
	t.Helper()
	fresh, err := s.StartTemporaryStack(t.Context(), s.Topology(), discardProgress)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(s.Topology(), fresh.Topology()); diff != "" {
		t.Fatalf("the fresh world is another one (-want +got):\n%s", diff)
	}
	return fresh
}
