package compose_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/pangea-db/pangea/compose"
)

// What a container mounts and may not read is named before anything starts, and nothing that
// the files mount is omitted.
func TestCheckMounts_NamesWhatOthersMayNotRead(t *testing.T) {
	repository, root := absolute(t, ".."), t.TempDir()
	var mounted []string
	for _, s := range load(t).Services {
		for _, v := range s.Volumes {
			path, err := filepath.Rel(repository, v.Source)
			if v.Type != types.VolumeTypeBind || err != nil || strings.HasPrefix(path, ".pangea") {
				continue
			}
			mounted = append(mounted, path)
			copyTo(t, root, repository, path)
		}
	}
	stack, err := compose.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	if err := stack.CheckMountsReadable(); err != nil {
		t.Fatal(err)
	}
	for _, path := range mounted {
		path = filepath.Join(root, path)
		mode(t, path, func(m fs.FileMode) fs.FileMode { return m &^ 0o007 })
		if err := stack.CheckMountsReadable(); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s is private: %v", path, err)
		}
		mode(t, path, func(m fs.FileMode) fs.FileMode { return m | 0o005 })
	}
}

// copyTo copies a file, or a directory with all that is in it, unless it is there.
func copyTo(t *testing.T, root, from, path string) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(from, path), func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(root, strings.TrimPrefix(file, from))
		if entry.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		text, err := os.ReadFile(file)
		if err == nil {
			err = os.MkdirAll(filepath.Dir(target), 0o755)
		}
		if err == nil {
			err = os.WriteFile(target, text, 0o644)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func mode(t *testing.T, path string, change func(fs.FileMode) fs.FileMode) {
	t.Helper()
	info, err := os.Stat(path)
	if err == nil {
		err = os.Chmod(path, change(info.Mode().Perm()))
	}
	if err != nil {
		t.Fatal(err)
	}
}
