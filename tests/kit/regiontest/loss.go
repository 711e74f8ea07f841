package regiontest

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

// Destroy stops a region and deletes its database and its stream. Start restarts it empty.
func (w *World) Destroy(t testing.TB, name string) {
	t.Helper()
	w.Stop(t, name)
	w.LoseDatabase(t, name)
	w.RemoveStream(t, name)
}

// LoseDatabase empties the database of a stopped region, and leaves its stream unchanged.
func (w *World) LoseDatabase(t testing.TB, name string) {
	t.Helper()
	w.dropDatabase(t, name, w.DatabaseName(name))
	w.createDatabase(t, name, w.DatabaseName(name), "template1")
}

// RemoveStream deletes the JetStream files of a stopped region.
func (w *World) RemoveStream(t testing.TB, name string) {
	t.Helper()
	must(t, os.RemoveAll(w.storeDir(name)))
}

func (w *World) storeDir(name string) string { return w.dir + "/" + name }

// dumpSuffix is appended to the names of the database and the directory that DumpDatabase creates.
const dumpSuffix = "_dump"

// DumpDatabase copies the database of a stopped region, for Restore. It also copies an embedded stream, for StartClone.
func (w *World) DumpDatabase(t testing.TB, name string) {
	t.Helper()
	w.createDatabase(t, name, w.DatabaseName(name)+dumpSuffix, w.DatabaseName(name))
	if _, err := os.Stat(w.storeDir(name)); err == nil {
		copyDir(t, w.storeDir(name), w.storeDir(name)+dumpSuffix)
	}
}

// Restore replaces the database of a stopped region with the copy that DumpDatabase made, and leaves its stream
// unchanged.
func (w *World) Restore(t testing.TB, name string) {
	t.Helper()
	w.restoredRegions.Store(name, true)
	w.dropDatabase(t, name, w.DatabaseName(name))
	w.createDatabase(t, name, w.DatabaseName(name), w.DatabaseName(name)+dumpSuffix)
}

// copyDir replaces the destination directory with a copy of the source directory, preserving file ownership.
func copyDir(t testing.TB, from, to string) {
	t.Helper()
	must(t, os.RemoveAll(to))
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", from, to).CombinedOutput(); err != nil {
		t.Fatalf("copy %s: %v: %s", from, err, out)
	}
}

func (w *World) dropDatabase(t testing.TB, region, name string) {
	t.Helper()
	w.Exec(t, region, "postgres", fmt.Sprintf("drop database %s with (force)", name))
}

func (w *World) createDatabase(t testing.TB, region, name, template string) {
	t.Helper()
	w.Exec(t, region, "postgres", fmt.Sprintf("create database %s template %s", name, template))
}
