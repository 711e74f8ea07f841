package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/tests/kit/porttest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func silent(string) {}

// A cluster runs in a folder of any name, which only its owner may enter: root's Postgres, another user, may not.
func TestPlace_AnyFolder(t *testing.T) {
	tier.Full(t)
	for _, name := range []string{"plain", "-My, shop's\n" + `a\b "größe" $e %20 #f`, strings.Repeat("long", 60)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			closed := filepath.Join(t.TempDir(), name)
			if err := os.Mkdir(closed, 0o700); err != nil {
				t.Fatal(err)
			}
			dir := filepath.Join(closed, "postgres")
			for range 2 {
				if place, err := postgres.PrepareDataRoot(t.Context(), dir, silent); err != nil || place != dir {
					t.Fatalf("the data is in %q, %v, want %q", place, err, dir)
				}
			}
			c := start(t, filepath.Join(dir, "us"))
			if err := errors.Join(c.Stop(t.Context()), c.Remove(), postgres.RemoveDataRoot(dir)); err != nil {
				t.Fatal(err)
			}
			if _, err := os.Lstat(dir); !os.IsNotExist(err) {
				t.Errorf("%s is left behind: %v", dir, err)
			}
		})
	}
}

// Builds up to 210faf3 have put data of root's elsewhere, and made a link to it. The world keeps that, also when it is
// renamed. Copies of the folder get a copy, even where the original was, and delete nothing but that.
func TestPlace_OfAnOlderBuild(t *testing.T) {
	top := t.TempDir()
	shop, copied, renamed := filepath.Join(top, "shop"), filepath.Join(top, "copied"), filepath.Join(top, "renamed")
	data := formerPlace(t, filepath.Join(shop, "postgres"))
	if err := os.Rename(shop, renamed); err != nil {
		t.Fatal(err)
	}
	cp(t, renamed, shop)
	cp(t, renamed, copied)
	if err := postgres.RemoveDataRoot(filepath.Join(shop, "postgres")); err != nil {
		t.Fatal(err)
	}
	wantKept(t, renamed, data)

	stop := occupy(t, filepath.Join(data, "us"))
	if _, err := postgres.PrepareDataRoot(t.Context(), filepath.Join(copied, "postgres"), silent); err == nil || !strings.Contains(err.Error(), "pangea down") {
		t.Errorf("copied while the original runs: %v, want a hint to stop it", err)
	}
	stop()
	wantKept(t, copied, filepath.Join(copied, "postgres.own"))
	if err := postgres.RemoveDataRoot(filepath.Join(copied, "postgres")); err != nil {
		t.Fatal(err)
	}

	wantKept(t, renamed, data)
	if err := postgres.RemoveDataRoot(filepath.Join(renamed, "postgres")); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(data); !os.IsNotExist(err) {
		t.Errorf("%s is left behind: %v", data, err)
	}
}

// occupy runs a process on a cluster as if it was the postmaster. After stop another process has its number.
func occupy(t *testing.T, cluster string) (stop func()) {
	t.Helper()
	c := exec.CommandContext(t.Context(), "cat")
	c.Dir = cluster
	in, err := c.StdinPipe()
	if err := errors.Join(err, c.Start()); err != nil {
		t.Fatal(err)
	}
	note := func(pid int) {
		if err := os.WriteFile(filepath.Join(cluster, "postmaster.pid"), fmt.Appendln(nil, pid), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	note(c.Process.Pid)
	return func() {
		if err := errors.Join(in.Close(), c.Wait()); err != nil {
			t.Fatal(err)
		}
		note(os.Getpid())
	}
}

// Data that is gone is not replaced by an empty database.
func TestPlace_SaysThatDataIsGone(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "postgres")
	if err := os.Symlink("/var/lib/pangea/gone", dir); err != nil {
		t.Fatal(err)
	}
	if place, err := postgres.PrepareDataRoot(t.Context(), dir, silent); err == nil || !strings.Contains(err.Error(), "gone") {
		t.Errorf("the data is in %q, %v", place, err)
	}
}

// formerPlace makes what an older build made in place of dir, with the beginning of a cluster.
func formerPlace(t *testing.T, dir string) string {
	t.Helper()
	data := t.TempDir()
	version := filepath.Join(data, "us", "PG_VERSION")
	if err := errors.Join(os.MkdirAll(filepath.Dir(dir), 0o700), os.Symlink(data, dir), os.Mkdir(filepath.Dir(version), 0o755)); err != nil {
		t.Fatal(err)
	}
	write(t, version, dir)
	write(t, filepath.Join(filepath.Dir(dir), "run"), version) // what is copied from now on is younger
	return data
}

// write writes a file that is younger than another one, by the clock of the file system, which ticks each few milliseconds.
func write(t *testing.T, file, after string) {
	t.Helper()
	former, err := os.Lstat(after)
	for err == nil {
		err = os.WriteFile(file, []byte("15\n"), 0o600)
		if info, _ := os.Stat(file); err == nil && info.ModTime().After(former.ModTime()) {
			return
		}
	}
	t.Fatal(err)
}

func cp(t *testing.T, from, to string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", from, to).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// wantKept wants the cluster of a folder at home.
func wantKept(t *testing.T, folder, home string) {
	t.Helper()
	if place, err := postgres.PrepareDataRoot(t.Context(), filepath.Join(folder, "postgres"), silent); err != nil || place != home {
		t.Fatalf("the data of %s is in %q, %v, want %q", folder, place, err, home)
	}
	if _, err := os.Stat(filepath.Join(home, "us", "PG_VERSION")); err != nil {
		t.Error(err)
	}
}

func start(t *testing.T, dir string) *postgres.Cluster {
	t.Helper()
	bin, err := postgres.FindBinaries(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c := postgres.New(dir, porttest.Address(t), bin)
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Kill(context.WithoutCancel(t.Context())) }) // unless it was stopped
	return c
}
