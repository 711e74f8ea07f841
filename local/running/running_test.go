package running_test

import (
	"os"
	"testing"

	"github.com/pangea-db/pangea/local/running"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

// TestParts_AreTheLocalOnes: dead where nothing runs, and alive as soon as one of them is. The
// containers are found in compose/test.
func TestParts_AreTheLocalOnes(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, "us", "eu")
	local, err := stack.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, alive := range []bool{false, true} {
		parts, err := running.DetectStack(t.Context(), local, root)
		if err != nil || parts != local {
			t.Fatalf("got %v, %v, want the local stack", parts, err)
		}
		if got := running.AnyAlive(parts); got != alive {
			t.Errorf("it is said that parts run: %t, want %t", got, alive)
		}
		if err := local.Start(t.Context(), "toxiproxy"); err != nil {
			t.Fatal(err)
		}
	}
	if err := local.Clean(t.Context(), func(string, string) {}); err != nil {
		t.Error(err)
	}
}
