//go:build migrate

package migrate

import (
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

// world is a stack, and the environment of a user's shell in its directory.
type world struct {
	*stack.Stack
	t    *testing.T
	ctx  context.Context // ends at Ctrl-C, after which the test removes the stack
	root string
	env  []string
}

// start runs a stack of the regions. If edit is not nil, it changes the topology first.
func start(t *testing.T, edit func(*topology.Topology), regions ...string) *world {
	t.Helper()
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	w := &world{t: t, ctx: ctx, root: stacktest.RootDirWithPrograms(t, regions...)}
	if edit != nil {
		stacktest.EditTopology(t, w.root, edit)
	}
	var err error
	w.Stack, err = stack.Open(w.root)
	must(t, err)
	t.Cleanup(func() { must(t, w.Clean(context.Background(), func(string, string) {})) })
	w.env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "PANGEA_") || strings.HasPrefix(v, "GOGC=") })
	w.env = append(w.env, "PATH="+filepath.Dir(w.Executable())+":"+os.Getenv("PATH"), "no_proxy=127.0.0.1", "PGCLIENTENCODING=UTF8")
	w.run("pangea up")
	return w
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *world) address(region string) string {
	r, _ := w.Topology().Region(region)
	if w.Topology().TrustPath != "" {
		return "https://" + r.HTTP
	}
	return "http://" + r.HTTP
}

// shell returns a command that runs the script with args as $1 and so on, and stops at the first failure.
func (w *world) shell(script string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(w.ctx, "bash", append([]string{"-e", "-o", "pipefail", "-c", script, "bash"}, args...)...)
	cmd.Dir, cmd.Env = w.root, w.env
	return cmd
}

// exits runs a script that must end with the status, and returns its standard output and error.
func (w *world) exits(status int, script string, args ...string) string {
	w.t.Helper()
	cmd := w.shell(script, args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		w.t.Fatalf("%s %q: got %v, want exit status %d\n%s", script, args, err, status, out[max(0, len(out)-5000):])
	}
	return string(out)
}

func (w *world) run(script string, args ...string) string {
	w.t.Helper()
	return w.exits(0, script, args...)
}

func (w *world) save(name, content string) {
	w.t.Helper()
	must(w.t, os.WriteFile(filepath.Join(w.root, name), []byte(content), 0o644))
}

// request returns the body of a region's response, which must not contain an error.
func (w *world) request(region, method, path, body string) string {
	w.t.Helper()
	req, err := http.NewRequestWithContext(w.ctx, method, w.address(region)+path, strings.NewReader(body))
	must(w.t, err)
	resp, err := http.DefaultClient.Do(req)
	must(w.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	must(w.t, err)
	for line := range strings.Lines(string(text)) {
		if strings.Contains(line, `"/problems/`) {
			w.t.Fatalf("%s %s: %s", method, path, line)
		}
	}
	return string(text)
}

func (w *world) query(region, sql string) string {
	w.t.Helper()
	return w.run(`pangea psql "$1" -XAtc "$2"`, region, sql)
}

// records returns a line "class|key|value|expiry" for each record of a region. It reads the SQL views, which share no
// code with export and import.
func (w *world) records(region string) string {
	w.t.Helper()
	var selects []string
	for _, class := range []string{"profile", "prefs", "counter", "tags", "text", "handle", "stock"} {
		selects = append(selects, "select '"+class+"', key, to_jsonb(value), expires from report."+class+" where not hidden")
	}
	return w.query(region, strings.Join(selects, " union all "))
}

// wantRecords waits for replication, and checks that every region has exactly these records.
func (w *world) wantRecords(want string) {
	w.t.Helper()
	w.run("pangea verify")
	for _, region := range w.Topology().RegionNames() {
		wantLines(w.t, "records of "+region, w.records(region), want)
	}
}

// wantLines compares two texts, ignoring the order of their lines.
func wantLines(t *testing.T, what, got, want string) {
	t.Helper()
	a, b := slices.Sorted(strings.Lines(got)), slices.Sorted(strings.Lines(want))
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	if i < len(a) || i < len(b) {
		t.Fatalf("%s: got %d lines, want %d; from the first difference:\n got %.300q\nwant %.300q",
			what, len(a), len(b), a[i:min(i+2, len(a))], b[i:min(i+2, len(b))])
	}
}

func wantText(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("%q is missing from:\n%.3000s", part, got)
		}
	}
}
