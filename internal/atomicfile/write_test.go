package atomicfile

import (
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestWrite_LeavesAnOpenFileWhole(t *testing.T) {
	file := filepath.Join(t.TempDir(), "new", "file")
	if err := Write(file, []byte("first"), 0o600); err != nil {
		t.Fatal(err)
	}
	reader, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if err := Write(file, []byte("second"), 0o644); err != nil {
		t.Fatal(err)
	}
	before, _ := io.ReadAll(reader)
	after, _ := os.ReadFile(file)
	if string(before) != "first" || string(after) != "second" {
		t.Errorf("the open file has %q and the path has %q, want first and second", before, after)
	}
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o644 {
		t.Errorf("got %v, %v, want the mode 0644", info, err)
	}
	if entries, _ := os.ReadDir(filepath.Dir(file)); len(entries) != 1 {
		t.Errorf("the directory has %v, want only the file", entries)
	}
}
