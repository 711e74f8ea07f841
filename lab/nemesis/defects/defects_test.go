package defects_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Every patch must apply to the current code, so a change to the patched lines must update the patch.
func TestPatches_Apply(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range patches(t) {
		cmd := exec.CommandContext(t.Context(), "git", "apply", "--check", "--verbose", "lab/nemesis/defects/"+name+".patch")
		cmd.Dir = root
		// In a repository further up, git would skip all files of this checkout.
		cmd.Env = append(os.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(root), "LC_ALL=C")
		if out, err := cmd.CombinedOutput(); err != nil || strings.Contains(string(out), "Skipped") {
			t.Errorf("%s.patch does not apply to this checkout, make it again: %v\n%s", name, err, out)
		}
	}
}

// The table has a row for each patch, with the tests that the patch names.
func TestReadme_ListsThePatches(t *testing.T) {
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)` (.*)").FindAllStringSubmatch(string(page), -1) {
		listed = append(listed, row[1])
		text, _ := os.ReadFile(row[1] + ".patch")
		for _, test := range regexp.MustCompile(`Test\w+`).FindAllString(row[2], -1) {
			if !strings.Contains(string(text), test) {
				t.Errorf("README.md says that %s fails with %s, and %[2]s.patch does not", test, row[1])
			}
		}
	}
	slices.Sort(listed)
	if want := patches(t); !slices.Equal(listed, want) {
		t.Errorf("README.md lists\n%v\nand there are\n%v", listed, want)
	}
}

// patches returns the sorted names of all patches.
func patches(t *testing.T) (names []string) {
	t.Helper()
	files, err := filepath.Glob("*.patch")
	if err != nil || len(files) == 0 {
		t.Fatalf("no patches here: %v", err)
	}
	for _, file := range files {
		names = append(names, strings.TrimSuffix(file, ".patch"))
	}
	return names
}
