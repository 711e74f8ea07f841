package postgres

import (
	"os"
	"testing"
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
