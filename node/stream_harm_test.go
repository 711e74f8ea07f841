package node_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func deleteDirectory(t *testing.T, w *regiontest.World) {
	t.Helper()
	removeAll(t, filepath.Join(w.Config("us").StoreDir, "jetstream"))
}

// removeAll tries again where JetStream has made a file meanwhile.
func removeAll(t *testing.T, paths ...string) {
	t.Helper()
	for _, path := range paths {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if err := os.RemoveAll(path); err != nil {
				return err.Error()
			}
			return ""
		})
	}
}

// harmBlock changes a file of the stream of us.
func harmBlock(choose func(blocks []string) string, change func([]byte) []byte) func(*testing.T, *regiontest.World) {
	return func(t *testing.T, w *regiontest.World) {
		t.Helper()
		path := choose(streamBlocks(t, w, "us"))
		content, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, change(content), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// rollBack makes JetStream lose the end of the stream of us: without its index it
// takes a block for as long as it can read it.
func rollBack(t *testing.T, w *regiontest.World) {
	blocks := streamBlocks(t, w, "us")
	harmBlock(last, flip)(t, w)
	removeAll(t, filepath.Join(filepath.Dir(blocks[0]), "index.db"))
}

func last(blocks []string) string { return blocks[len(blocks)-1] }

// within is a block that is full of what ap lacks.
func within(blocks []string) string { return blocks[len(blocks)-2] }

// flip changes a bit in the first big value after the middle of a block. JetStream would take a damaged header for the
// end of the block.
func flip(b []byte) []byte {
	middle := len(b) / 2
	b[middle+max(0, bytes.Index(b[middle:], []byte("xxxxxxxx")))] ^= 1
	return b
}
