package regiontest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// natsConfigEnvVar is the environment variable that makes the test binary run as a NATS server. Its value is the path of the
// configuration.
const natsConfigEnvVar = "PANGEA_TEST_NATS"

// runNATS runs a standard NATS server if natsConfigEnvVar is set, and reports whether it did. The server exits when its standard
// input closes, so it never outlasts its parent.
func runNATS() (code int, ok bool) {
	path := os.Getenv(natsConfigEnvVar)
	if path == "" {
		return 0, false
	}
	opts, err := server.ProcessConfigFile(path)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1, true
	}
	s, err := server.NewServer(opts)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1, true
	}
	s.ConfigureLogger()
	s.Start()
	_, _ = io.Copy(io.Discard, os.Stdin)
	s.Shutdown()
	s.WaitForShutdown()
	return 0, true
}

// NATSCluster is three NATS servers with JetStream, each a process of its own.
type NATSCluster struct {
	addresses   []string
	configFiles map[string]string    // the configuration file of each server
	processes   map[string]*exec.Cmd // the process of each running server
}

const natsConfigTemplate = `server_name: %[1]s
listen: %[2]s
log_file: "%[3]s.log"
jetstream { store_dir: %[3]q, max_memory_store: 64MB, max_file_store: 2GB }
cluster { name: test, listen: %[4]s, routes: [%[5]s] }
`

// newNATSCluster starts a cluster that can replicate a stream. Servers of NATS 2.10 that start together sometimes never
// elect a metadata leader, or never count one of them as a peer. Such a cluster is replaced.
func newNATSCluster(t testing.TB) *NATSCluster {
	t.Helper()
	const attempts, formationTimeout = 5, 20 * time.Second
	for range attempts {
		c := startNATSCluster(t)
		ctx, cancel := context.WithTimeout(t.Context(), formationTimeout)
		err := c.replicateStream(ctx)
		for err != nil && poll.Sleep(ctx, 100*time.Millisecond) {
			err = c.replicateStream(ctx)
		}
		if cancel(); err == nil {
			return c
		}
		t.Logf("a NATS cluster has not formed: %v", err)
		c.Kill(t, c.Names()...)
	}
	t.Fatalf("none of %d NATS clusters has formed", attempts)
	return nil
}

// replicateStream creates a stream with a replica on each server, and deletes it again.
func (c *NATSCluster) replicateStream(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second) // A cluster without a leader does not respond.
	defer cancel()
	conn, err := nats.Connect(c.URL())
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	if _, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "probe", Replicas: len(c.addresses)}); err != nil {
		return err
	}
	return js.DeleteStream(ctx, "probe")
}

func startNATSCluster(t testing.TB) *NATSCluster {
	t.Helper()
	c, dir := &NATSCluster{configFiles: map[string]string{}, processes: map[string]*exec.Cmd{}}, t.TempDir()
	t.Cleanup(func() { c.Kill(t, c.Names()...) })
	members := []string{porttest.Address(t), porttest.Address(t), porttest.Address(t)}
	for i, member := range members {
		name, address := fmt.Sprintf("n%d", i+1), porttest.Address(t)
		store := filepath.Join(dir, name)
		text := fmt.Sprintf(natsConfigTemplate, name, address, store, member, "nats://"+strings.Join(members, ", nats://"))
		must(t, os.WriteFile(store+".conf", []byte(text), 0o600))
		c.configFiles[name] = store + ".conf"
		c.addresses = append(c.addresses, address)
	}
	c.Start(t, c.Names()...)
	return c
}

// URL returns a NATS URL that lists all servers.
func (c *NATSCluster) URL() string { return "nats://" + strings.Join(c.addresses, ",") }

func (c *NATSCluster) Names() []string { return slices.Sorted(maps.Keys(c.configFiles)) }

// Kill sends SIGKILL to those of the named servers that are running, and waits for them to exit.
func (c *NATSCluster) Kill(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		if cmd := c.processes[name]; cmd != nil {
			_, _ = cmd.Process.Kill(), cmd.Wait() // the process may have exited already
			delete(c.processes, name)
		}
	}
}

// Start starts the named servers with their existing data.
func (c *NATSCluster) Start(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		program := cmp.Or(os.Getenv("PANGEA_TEST_NATS_SERVER"), os.Args[0]) // an external nats-server, or this test binary
		cmd := exec.Command(program, "-c", c.configFiles[name])             //nolint:gosec // the user who runs the tests chooses the program
		cmd.Env = append(os.Environ(), natsConfigEnvVar+"="+c.configFiles[name])
		cmd.Stderr = os.Stderr
		_, err := cmd.StdinPipe() // the server exits when this pipe closes, so it cannot outlive the test process
		must(t, err)
		must(t, cmd.Start())
		c.processes[name] = cmd
	}
}
