// Package linktest runs toxiproxy for a test, to simulate the links between regions. Toxiproxy is a process of its own,
// because it has data races and leaks goroutines.
package linktest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region/topology"
)

// startTimeout bounds the wait for toxiproxy's API.
const startTimeout = time.Minute

// runUntilEOF is a shell script that runs its arguments until its input ends, which the death of the test also causes.
// It fails if the program has ended before.
const runUntilEOF = `"$@" & read -r _; kill -KILL $!; wait $! 2>/dev/null; [ $? -gt 128 ]`

// Server is a running toxiproxy.
type Server struct {
	topo *topology.Topology
	stop func() error
}

// Serve starts a toxiproxy and creates the links of topo. Addresses in topo may have port 0; Server.Topology returns the
// ports chosen, which are reserved until ctx ends. The caller must call Close.
func Serve(ctx context.Context, topo *topology.Topology) (s *Server, err error) {
	s = &Server{}
	if s.topo, err = withReservedPorts(ctx, topo); err != nil {
		return nil, err
	}
	if s.stop, err = start(ctx, s.topo.Links.ToxiproxyAPI); err != nil {
		return nil, fmt.Errorf("start toxiproxy: %w", err)
	}
	if err := links.Open(s.topo).EnsureLinks(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// withReservedPorts returns a copy of topo without port 0. A link that is cut would otherwise lose its ephemeral port.
func withReservedPorts(ctx context.Context, topo *topology.Topology) (_ *topology.Topology, err error) {
	reserve := func(address string) string {
		if err == nil && strings.HasSuffix(address, ":0") {
			address, err = process.ReserveAddress(ctx)
		}
		return address
	}
	actual := *topo
	actual.Links = topology.LinkProxies{ToxiproxyAPI: reserve(topo.Links.ToxiproxyAPI), Listeners: map[string]string{}}
	for name, address := range topo.Links.Listeners {
		actual.Links.Listeners[name] = reserve(address)
	}
	return &actual, err
}

// start runs toxiproxy, and waits until its API accepts connections.
func start(ctx context.Context, api string) (stop func() error, err error) {
	program, err := findProgram(ctx)
	if err != nil {
		return nil, err
	}
	host, port, _ := net.SplitHostPort(api)
	shell := exec.Command("/bin/sh", "-c", runUntilEOF, "toxiproxy", program, "-host", host, "-port", port)
	shell.Env, shell.Stderr = append(os.Environ(), "LOG_LEVEL=disabled"), os.Stderr // A panic of toxiproxy shows there.
	input, err := shell.StdinPipe()
	if err == nil {
		err = shell.Start()
	}
	if err != nil {
		return nil, err
	}
	stop = func() error { return errors.Join(input.Close(), shell.Wait()) }
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	err = poll.Until(ctx, 5*time.Millisecond, func() (bool, error) {
		conn, err := net.Dial("tcp", api)
		return err == nil && conn.Close() == nil, nil
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("wait for %s: %w", api, err), stop())
	}
	return stop, nil
}

// findProgram returns the path of cmd/toxiproxy, which is a tool of this module. ./test builds it once for all tests.
func findProgram(ctx context.Context) (string, error) {
	if path := os.Getenv("PANGEA_TEST_TOXIPROXY"); path != "" {
		return path, nil
	}
	cache, err := lockBuildCache(ctx)
	if err != nil {
		return "", fmt.Errorf("lock Go's build cache: %w", err)
	}
	defer cache.Close()
	return runGo(ctx, "tool", "-n", "toxiproxy")
}

// lockBuildCache makes other tests wait until the returned directory is closed. Concurrent builds write the same file in
// the cache, and a program cannot be started while another build has it open for writing.
func lockBuildCache(ctx context.Context) (*os.File, error) {
	path, err := runGo(ctx, "env", "GOCACHE")
	if err != nil {
		return nil, err
	}
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(dir.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return dir, nil
}

// runGo runs the go command, and returns its output.
func runGo(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return strings.TrimSpace(string(out)), nil
}

// Topology returns the topology with the addresses that the server actually listens on.
func (s *Server) Topology() *topology.Topology { return s.topo }

// Close stops toxiproxy, which closes all links and their connections. It fails if toxiproxy has crashed.
func (s *Server) Close() error { return s.stop() }
