package postgres

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// Where everybody may write, but files belong to root whoever makes them, as in folders that a virtual machine shares, PostgreSQL
// refuses its data.
func TestAccount_KeepsDataInWhatBelongsToIt(t *testing.T) {
	a, err := serverOSUser()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.Chmod(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	if got, want := a.ownsAndCanWriteDir(t.Context(), dir), a.uid() == os.Geteuid(); got != want {
		t.Errorf("in the folder of user %d: %v, want %v", os.Geteuid(), got, want)
	}
	if err := a.makeOwnedDir(dir); err != nil {
		t.Fatal(err)
	}
	if !a.ownsAndCanWriteDir(t.Context(), dir) {
		t.Error("it has no data in its own folder")
	}
}

// The clusters of a stack start at the same time, and each replaces its socket directory in the shared data root.
func TestAccount_ChecksOwnershipWhileEntriesAreRemoved(t *testing.T) {
	root := t.TempDir()
	var others sync.WaitGroup
	ctx, stop := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer others.Wait()
	defer stop()
	for _, name := range []string{"us.socket", "eu.socket", "ap.socket"} {
		others.Go(func() {
			for dir := filepath.Join(root, name); ctx.Err() == nil; {
				if err := errors.Join(os.Mkdir(dir, 0o755), os.Remove(dir)); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for ctx.Err() == nil {
		if err := (osUser{}).checkOwnership(root); err != nil {
			t.Fatal(err)
		}
	}
}
