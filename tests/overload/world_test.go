//go:build overload

package overload

import (
	"context"
	"crypto/tls"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// world is a running stack of us and eu.
type world struct {
	*stack.Stack
	root  string
	tls   *tls.Config // nil in a plain world
	token string
	opens chan struct{} // holds a value for each connection that is being opened
}

func start(t *testing.T, secure bool) *world {
	w := &world{root: stacktest.RootDirWithPrograms(t, "us", "eu"), opens: make(chan struct{}, usualConns)}
	if secure {
		must(t, stack.EnableTLS(w.root))
	}
	var err error
	w.Stack, err = stack.Open(w.root)
	must(t, err)
	w.endWithTheTest(t)
	t.Setenv("GOMEMLIMIT", stacktest.SoftMemoryLimit)
	_, err = w.Up(t.Context(), func(string, string) {})
	must(t, err)
	if secure {
		files := *w.Topology()
		files.TrustPath = files.TrustDir()
		w.tls, w.token = trusttest.AnonymousClientTLS(t, &files), trusttest.Token(t, &files, trust.RoleWriter)
	}
	return w
}

// endWithTheTest deletes the world when the test ends, or is interrupted.
func (w *world) endWithTheTest(t *testing.T) {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	cleaned := make(chan error)
	context.AfterFunc(ctx, func() {
		err := w.Clean(context.Background(), func(string, string) {})
		if stop(); t.Context().Err() == nil {
			stacktest.RemovePrograms()
			os.Exit(1)
		}
		cleaned <- err
	})
	t.Cleanup(func() { must(t, <-cleaned) })
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *world) session(t *testing.T, address string) *client.Session {
	c, err := client.New(client.Config{Addresses: []string{w.Topology().Scheme() + "://" + address}, TLS: w.tls, Token: w.token})
	must(t, err)
	t.Cleanup(c.Close)
	s, err := c.Session("")
	must(t, err)
	return s
}

// checkMemory checks that each region and router stayed within the limit of its container.
func (w *world) checkMemory(t *testing.T) {
	for _, program := range []string{"region", "router"} {
		for _, name := range w.Topology().RegionNames() {
			part := program + "-" + name
			pid, _, err := process.Find(filepath.Join(w.root, ".pangea", "run", part+".pid"))
			must(t, err)
			stacktest.CheckPeakMemory(t, part, pid)
		}
	}
}
