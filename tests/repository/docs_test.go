package repository_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	declaredTest = regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	namedTest    = regexp.MustCompile(`\bTest[A-Z]\w*\*?`) // TestX_* stands for some, of which there must be one
)

// TestPagesNameTestsThatExist: what a page says that a test shows, a test shows.
func TestPagesNameTestsThatExist(t *testing.T) {
	var tests []string
	for _, code := range files(t, "_test.go") {
		for _, declared := range declaredTest.FindAllStringSubmatch(code, -1) {
			tests = append(tests, declared[1])
		}
	}
	for page, text := range files(t, ".md") {
		for _, name := range namedTest.FindAllString(text, -1) {
			if !slices.ContainsFunc(tests, func(test string) bool { ok, _ := filepath.Match(name, test); return ok }) {
				t.Errorf("%s names %s, which is not there", page, name)
			}
		}
	}
}

// TestPagesLinkToWhatExists: a link to a file, or to a section of a page, leads there.
func TestPagesLinkToWhatExists(t *testing.T) {
	link := regexp.MustCompile(`\]\(([^):#]*)(#[^)]*)?\)`)
	pages := files(t, ".md")
	for page, text := range pages {
		for _, l := range link.FindAllStringSubmatch(text, -1) {
			to := page
			if l[1] != "" {
				to = filepath.Join(filepath.Dir(page), l[1])
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s links to %s, which is not there", page, l[1])
			} else if l[2] != "" && !slices.Contains(sections(pages[to]), l[2]) {
				t.Errorf("%s links to %s%s: there is no such section", page, l[1], l[2])
			}
		}
	}
}

// sections are the anchors of a page, as they are made of its headings.
func sections(page string) (anchors []string) {
	for line := range strings.Lines(page) {
		if title, found := strings.CutPrefix(strings.TrimLeft(line, "#"), " "); found && line[0] == '#' {
			title = regexp.MustCompile(`[^\p{L}\p{N} _-]`).ReplaceAllString(strings.ToLower(strings.TrimSpace(title)), "")
			anchors = append(anchors, "#"+strings.ReplaceAll(title, " ", "-"))
		}
	}
	return anchors
}

// isToolFolder reports whether entry is a folder of installed packages, caches or build output. Other checks may be
// changing such a folder while these tests run.
func isToolFolder(entry fs.DirEntry) bool {
	name := entry.Name()
	return entry.IsDir() && (name != "." && name[0] == '.' || slices.Contains([]string{"node_modules", "venv", "__pycache__", "dist"}, name))
}

// files are the texts of all files whose names end so, but for what tools have left.
func files(t *testing.T, ending string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case isToolFolder(entry):
			return filepath.SkipDir
		case entry.IsDir() || !strings.HasSuffix(path, ending):
			return nil
		}
		text, err := os.ReadFile(path)
		all[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
