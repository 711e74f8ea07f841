package experiment

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// outputWords runs a program in dir and returns the words that it prints.
func outputWords(t *testing.T, dir, program string, args ...string) []string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", cmd, err)
	}
	return strings.Fields(string(out))
}

func TestCodePaths_AreTheSourcesOfTheProgram(t *testing.T) {
	const each = `{{$.ImportPath}}/{{.}} {{end}}`
	const format = `{{range .GoFiles}}` + each + `{{range .IgnoredGoFiles}}` + each + `{{range .EmbedFiles}}` + each
	sources := []string{"go.mod", "go.sum", "topology.yaml"}
	for _, file := range outputWords(t, "../..", "go", "list", "-deps", "-f", format, "./cmd/pangea") {
		if file, ours := strings.CutPrefix(file, "github.com/pangea-db/pangea/"); ours && !strings.HasSuffix(file, "_test.go") {
			sources = append(sources, file)
		}
	}
	covered := outputWords(t, "../..", "git", append([]string{"ls-files", "--cached", "--others", "--exclude-standard"}, codePaths()...)...)
	for _, file := range slices.Concat(sources, covered) {
		if got, want := slices.Contains(covered, file), slices.Contains(sources, file); got != want {
			t.Errorf("codePaths covers %s: got %t, want %t", file, got, want)
		}
	}
}

func TestMeasuredCommit_IsTheLastThatChangedCode(t *testing.T) {
	root := t.TempDir()
	write := func(file string) {
		if err := os.WriteFile(filepath.Join(root, file), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	commit := func(file string) string {
		write(file)
		outputWords(t, root, "git", "add", ".")
		outputWords(t, root, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", file)
		return outputWords(t, root, "git", "rev-parse", "HEAD")[0]
	}
	check := func(built, want string) {
		t.Helper()
		if got := measuredCommit(t.Context(), root, built); got != want {
			t.Errorf("built from %q: got %s, want %s", built, got, want)
		}
	}
	outputWords(t, root, "git", "init", "-q")
	code, tests := commit("a.go"), commit("a_test.go")
	write("loss.json")
	check("", code)
	check(tests+"+", code)
	write("b.go")
	check(tests+"+", code+"+")
	commit("b.go")
	check(tests+"+", code+"+")
	check(tests, code)
	if sameCode(t.Context(), root, strings.Repeat("1", 40), code) {
		t.Error("a record of an unknown commit is current, want it outdated")
	}
}
