package node_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// copyFiles keeps the files of a region that does not run, database and stream, for
// restoreFiles. The region must have a Postgres of its own.
func copyFiles(t testing.TB, w *regiontest.World, name string) {
	t.Helper()
	offline(t, w, name, func(c *postgres.Cluster) {
		copyDir(t, c.Dir(), c.Dir()+".copy")
		copyDir(t, w.Config(name).StoreDir, w.Config(name).StoreDir+".copy")
	})
}

// restoreFiles puts back what copyFiles has kept: the database, and with withStream the
// stream too.
func restoreFiles(t testing.TB, w *regiontest.World, name string, withStream bool) {
	t.Helper()
	offline(t, w, name, func(c *postgres.Cluster) {
		copyDir(t, c.Dir()+".copy", c.Dir())
		if withStream {
			copyDir(t, w.Config(name).StoreDir+".copy", w.Config(name).StoreDir)
		}
	})
}

// offline runs do while the region's own Postgres is stopped.
func offline(t testing.TB, w *regiontest.World, name string, do func(*postgres.Cluster)) {
	t.Helper()
	c := w.PostgresCluster(name)
	if err := c.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	do(c)
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// copyDir makes to a copy of from, owners included.
func copyDir(t testing.TB, from, to string) {
	t.Helper()
	if err := os.RemoveAll(to); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", from, to).CombinedOutput(); err != nil {
		t.Fatalf("copy %s: %v: %s", from, err, out)
	}
}
