//go:build upgrade

package upgrade

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// world is a running stack whose programs are of two builds.
type world struct {
	*stack.Stack
	ctx      context.Context
	root     string
	begun    time.Time
	old, new string // directories of programs
}

// start has the release start a stack of its own.
func start(t *testing.T, ctx context.Context, from release) *world {
	t.Helper()
	w := &world{ctx: ctx, begun: time.Now()}
	w.say(t, "building %s, and this build", from.commit)
	w.old = from.build(t, ctx)
	w.root = stacktest.RootDirWithPrograms(t, "us", "eu", "ap")
	bin := w.bin()
	var err error
	if w.new, err = filepath.EvalSymlinks(bin); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(bin); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(bin, 0o755); err != nil {
		t.Fatal(err)
	}
	install(t, bin, w.new, "toxiproxy-server")
	install(t, bin, w.new, "chaos")
	install(t, bin, w.old, "region")
	install(t, bin, w.old, "router")
	if w.Stack, err = stack.Open(w.root); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := w.Clean(context.WithoutCancel(ctx), func(string, string) {}); err != nil {
			t.Error(err)
		}
	})
	w.say(t, "starting a stack of %s", from.commit)
	if _, err := output(ctx, filepath.Join(w.old, "lab"), "-root", w.root, "up"); err != nil {
		t.Fatal(err)
	}
	return w
}

func (w *world) bin() string { return filepath.Join(w.root, ".pangea", "bin") }

// say prints how far the test is.
func (w *world) say(t *testing.T, format string, args ...any) {
	t.Logf("%3.0f s  %s", time.Since(w.begun).Seconds(), fmt.Sprintf(format, args...))
}

// lab runs a command of this build's lab.
func (w *world) lab(t *testing.T, args ...string) {
	t.Helper()
	var out bytes.Buffer
	c := lab.Command()
	c.Writer, c.ErrWriter = &out, io.Discard
	if err := c.Run(w.ctx, append([]string{"lab", "-root", w.root}, args...)); err != nil {
		t.Fatalf("lab %v: %v\n%s", args, err, out.String())
	}
}

// replace goes on with a region, and the router there, as another build.
func (w *world) replace(t *testing.T, name, build string) {
	t.Helper()
	w.lab(t, "drain", name)
	for _, program := range []string{"region", "router"} {
		install(t, w.bin(), build, program)
		if err := w.Kill(program + "-" + name); err != nil {
			t.Fatal(err)
		}
	}
	w.lab(t, "up")
	w.lab(t, "drain", "-undo", name)
}
