//go:build size

package size

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/population"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// world is three running regions. Its context ends at Ctrl-C.
type world struct {
	*stack.Stack
	ctx     context.Context
	root    string
	dump    string
	users   int
	regions map[string]*client.Client

	commandMemory int64         // the peak of the commands in the current operation
	outage        time.Duration // for how long the current operation could not proceed because the test had cut a link
}

// start starts the world in the folder keptIn, or one that is deleted after the test if that is "".
func start(t *testing.T, users int, keptIn string) *world {
	if os.Getenv("PANGEA_BIN") == "" {
		t.Fatal("PANGEA_BIN is not set: run `./test slow size`")
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	w := &world{ctx: ctx, root: createRoot(t, keptIn), dump: filepath.Join(t.TempDir(), "eu.dump"), users: users, regions: map[string]*client.Client{}}
	var err error
	w.Stack, err = stack.Open(w.root)
	must(t, err)
	end := w.Down
	if keptIn == "" {
		end = w.Clean
	}
	t.Cleanup(func() { must(t, end(context.Background(), func(string, string) {})) })
	t.Cleanup(w.disconnect)
	w.up(t)
	return w
}

// up starts the regions, and replaces their clients, which do not retry a write on a closed connection.
func (w *world) up(t *testing.T) {
	w.run(t, "up")
	w.disconnect()
	for _, r := range w.Topology().Regions {
		c, err := client.New("http://"+r.HTTP, time.Minute)
		must(t, err)
		w.regions[r.Name] = c
	}
}

func (w *world) disconnect() {
	for _, c := range w.regions {
		c.Close()
	}
}

func createRoot(t *testing.T, keptIn string) string {
	root := stacktest.RootDir(t, "us", "eu", "ap")
	stacktest.EditTopology(t, root, func(top *topology.Topology) {
		top.RTT = map[string]time.Duration{"us-eu": 80 * time.Millisecond, "us-ap": 150 * time.Millisecond, "eu-ap": 120 * time.Millisecond}
		top.Jitter = 10 * time.Millisecond
		top.Indexes = indexesOn(t, "city")
	})
	if keptIn == "" {
		return root
	}
	if !filepath.IsAbs(keptIn) {
		t.Fatalf("PANGEA_SIZE_WORLD is %q, want an absolute path", keptIn)
	}
	if _, err := os.Stat(keptIn); errors.Is(err, fs.ErrNotExist) {
		must(t, errors.Join(os.CopyFS(keptIn, os.DirFS(root)), os.WriteFile(filepath.Join(keptIn, markerFile), nil, 0o644)))
	}
	if _, err := os.Stat(filepath.Join(keptIn, markerFile)); err != nil {
		t.Fatalf("this suite destroys regions, and has not created %s: set PANGEA_SIZE_WORLD to a folder that does not exist", keptIn)
	}
	return keptIn
}

// markerFile is in each world of this suite. It holds the number of users once they are imported.
const markerFile = "imported-users"

// isLarge reports whether long operations last long enough to be observed and interrupted.
func (w *world) isLarge() bool { return w.users*population.RecordsPerUser >= minRecords }

// timeout bounds one command or wait. It is about ten times what the slowest needs.
func (w *world) timeout() time.Duration {
	return 5*time.Minute + time.Duration(w.users)*3*time.Millisecond
}

// pangea returns a command of the program under test. The regions that it starts have the settings of a deployment.
func (w *world) pangea(t *testing.T, args ...string) *exec.Cmd {
	cmd := w.command(t, os.Getenv("PANGEA_BIN"), args...)
	cmd.Env = append(os.Environ(), "PANGEA_CACHE_SIZE=256MiB", "GOGC=100", "GOMAXPROCS=2", "GOMEMLIMIT="+stacktest.SoftMemoryLimit)
	return cmd
}

func (w *world) command(t *testing.T, program string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(w.ctx, w.timeout())
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, program, args...)
	output := &progressWriter{out: t.Output(), last: time.Now()}
	cmd.Dir, cmd.Stdout, cmd.Stderr = w.root, output, output
	return cmd
}

// run runs a command of pangea.
func (w *world) run(t *testing.T, args ...string) {
	t.Helper()
	cmd := w.pangea(t, args...)
	w.checkExit(t, cmd, cmd.Run())
}

// checkExit notes the memory of a command that has ended with err, and checks that it has succeeded and shown progress.
func (w *world) checkExit(t *testing.T, cmd *exec.Cmd, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v: %v", cmd, err)
	}
	w.commandMemory = max(w.commandMemory, cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss<<10)
	if silence := cmd.Stderr.(*progressWriter).silence(); silence > maxSilence && cmd.Path == os.Getenv("PANGEA_BIN") {
		t.Errorf("%v showed no progress for %v", cmd, silence.Round(time.Second))
	}
}

func (w *world) await(t *testing.T, what string, done func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(w.ctx, w.timeout())
	defer cancel()
	if err := poll.Until(ctx, 200*time.Millisecond, func() (bool, error) { return done(), nil }); err != nil {
		t.Fatalf("wait until %s: %v", what, err)
	}
}

func (w *world) awaitReplication(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(w.ctx, w.timeout())
	defer cancel()
	_, err := meter.AwaitReplication(ctx, w.regions)
	must(t, err)
}

// status returns the status of a region, which is empty while the region does not respond.
func (w *world) status(name string) (status region.Status) {
	_ = w.regions[name].Get("/status", &status)
	return status
}
