package commands_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func refused(t *testing.T, ctx context.Context, out io.Writer, root, want string, words ...string) {
	t.Helper()
	if err := run(ctx, out, root, words...); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%q: got %v, want %q", words, err, want)
	}
}

// No region runs: a command that sent anything would fail otherwise.
func TestErase_RefusesWhatCannotBeMeant(t *testing.T) {
	root := stacktest.RootDir(t, "us")
	for _, c := range [][]string{
		{"name what to erase"},
		{"name what to erase", "--wait"},
		{"but not both", "--id", "a", "person/4/"},
		{"but not both", "--id", "a", "--from", "-"},
		{`nothing was ordered: "" is no prefix or key`, "person/4/", ""},
		{"/ alone is no prefix", "/"},
		{"--from -", "-"},
		{"looks like a flag", "--", "person/4/", "--wait"},
		{"looks like a flag", "person/4/", "—dry-run"},
		{"--dry-run takes", "--id", "a", "--dry-run"},
		{"no such file", "person/4/", "--from", root + "/none"},
		{"duplicate", "--from", "a", "--from", "b"},
		{"erase -help", "person/4/", "--wiat"},
	} {
		refused(t, t.Context(), t.Output(), root, c[0], append([]string{"erase"}, c[1:]...)...)
	}
}

// interrupter is Ctrl-C as soon as the command waits.
type interrupter struct {
	bytes.Buffer
	cancel func()
}

func (w *interrupter) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("waits for")) {
		w.cancel()
	}
	return w.Buffer.Write(line)
}

// erasesWithTrust orders an erasure in a world with TLS that runs, stops waiting, and asks about it.
func erasesWithTrust(t *testing.T, root string) {
	t.Helper()
	if got := says(t, root, "erase", "person/4/", "--dry-run", "--wait"); !strings.HasPrefix(got, "1 prefix and 0 keys would match 0 records and 0 handles\nwarning: ") ||
		!strings.HasSuffix(got, "nothing was erased\n") {
		t.Errorf("the dry run says %s", got)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out := &interrupter{cancel: cancel}
	err := run(ctx, out, root, "erase", "help", "person/4/", "--wait", "cart:4")
	id, _, ordered := strings.Cut(strings.TrimPrefix(out.String(), "erasure "), " is ordered: 1 prefix and 2 keys\n")
	if !ordered || err == nil || !strings.Contains(err.Error(), "goes on without this command; to follow it: pangea erase --wait --id "+id) {
		t.Fatalf("got %v, after\n%s", err, out)
	}
	if !strings.Contains(out.String(), id+" matched 0 records and 0 handles\nwarning: ") {
		t.Errorf("no warning in %s", out)
	}
	var found []client.Erasure
	response := says(t, root, "erase", "--id", id, "--json")
	response = response[strings.Index(response, "\n[")+1:] // the notes on standard error come first
	if err := json.Unmarshal([]byte(response), &found); err != nil || len(found) != 1 || found[0].ID != id || found[0].Stage == "" {
		t.Errorf("got %s, %v", response, err)
	}
	refused(t, t.Context(), t.Output(), root, `no region that responds knows the erasure "none"`, "erase", "--id", "none", "--wait")
	t.Setenv("PANGEA_TOKEN", strings.TrimSpace(read(t, root, ".pangea", "tokens", "writer")))
	refused(t, t.Context(), t.Output(), root, "the role eraser", "erase", "person/5/")
	t.Setenv("PANGEA_TOKEN", "")
}
