//go:build production

package production

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// setting returns the positive number in an environment variable, or fallback if that is unset.
func setting(t *testing.T, name string, fallback int) int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv(name), strconv.Itoa(fallback)))
	if err != nil || n < 1 {
		t.Fatalf("%s is %q, want a positive whole number", name, os.Getenv(name))
	}
	return n
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// buildWorkingTree returns the program under test. It is kept between runs, which saves linking it again.
func buildWorkingTree(t *testing.T) string {
	program, err := filepath.Abs("../../.task/bin/pangea")
	must(t, err)
	must(t, process.Run(exec.Command("go", "build", "-o", program, "../../cmd/pangea")))
	return program
}

// buildBaseline returns the program of release 0.4.0, or of the commit in PANGEA_BASELINE.
func buildBaseline(t *testing.T) string {
	program, err := filepath.Abs("../../.task/bin/pangea-baseline")
	must(t, err)
	stacktest.BuildCommit(t, cmp.Or(os.Getenv("PANGEA_BASELINE"), "ec1c4954"), program)
	return program
}

// buildSlowDisk returns the library that delays the disk. Unlike t.TempDir, its folder is open to the user of Postgres.
func buildSlowDisk(t *testing.T) string {
	dir, err := os.MkdirTemp("", "pangea-slowdisk-")
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	must(t, os.Chmod(dir, 0o755))
	library := filepath.Join(dir, "slowdisk.so")
	must(t, process.Run(exec.Command(tier.Program(t, "cc"), "-shared", "-fPIC", "-O2", "-o", library, "testdata/slowdisk.c", "-ldl")))
	return library
}

// world is a running stack. The tests measure us. The context ends at Ctrl-C.
type world struct {
	*stack.Stack
	ctx           context.Context
	program, root string
	env           []string
	regions       map[string]*client.Client
	turn          time.Duration // the length of one measurement
}

// start starts three regions of the given program on slow disks.
func start(t *testing.T, program string, edits ...func(*topology.Topology)) *world {
	return startRegions(t, program, buildSlowDisk(t), []string{"us", "eu", "ap"}, append(edits, withDefaultRoundTrips)...)
}

// startRegions starts a world that is deleted when the test ends. Its processes load library, unless that is "". Its
// regions have the two processors that the sizing guide asks for.
func startRegions(t *testing.T, program, library string, regions []string, edits ...func(*topology.Topology)) *world {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	w := &world{
		ctx: ctx, program: program, root: stacktest.RootDir(t, regions...), regions: map[string]*client.Client{},
		env:  append(os.Environ(), "LD_PRELOAD="+library, "GOMEMLIMIT="+stacktest.SoftMemoryLimit, "GOMAXPROCS=2"),
		turn: time.Duration(setting(t, "PANGEA_TURN_SECONDS", 4)) * time.Second,
	}
	for _, edit := range edits {
		stacktest.EditTopology(t, w.root, edit)
	}
	var err error
	w.Stack, err = stack.Open(w.root)
	must(t, err)
	t.Cleanup(func() { w.remove(t) })
	must(t, w.run("up"))
	for _, r := range w.Topology().Regions {
		w.regions[r.Name], err = client.New("http://"+r.HTTP, time.Minute)
		must(t, err)
		t.Cleanup(w.regions[r.Name].Close)
	}
	mapped, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", w.pid(t, "postgres-us")))
	if err == nil && !bytes.Contains(mapped, []byte(library)) { // A container may forbid this check.
		t.Fatalf("Postgres has not loaded %s: set TMPDIR to a folder that every user can enter", library)
	}
	return w
}

func withDefaultRoundTrips(top *topology.Topology) {
	top.RTT = map[string]time.Duration{"us-eu": 80 * time.Millisecond, "us-ap": 150 * time.Millisecond, "eu-ap": 120 * time.Millisecond}
}

// remove deletes the world. It kills the processes first, because a clean shutdown would wait for peers and checkpoints.
func (w *world) remove(t *testing.T) {
	var err error
	for _, name := range slices.Backward(w.ProcessNames()) {
		err = errors.Join(err, w.Kill(name))
	}
	must(t, errors.Join(err, w.Clean(context.Background(), func(string, string) {})))
}

// run runs a command of pangea, and discards its standard output.
func (w *world) run(args ...string) error {
	ctx, cancel := context.WithTimeout(w.ctx, 5*time.Minute)
	defer cancel()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, w.program, append([]string{"--root", w.root}, args...)...)
	cmd.Dir, cmd.Env, cmd.Stderr = w.root, w.env, &stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("pangea %s: %w: %s", args[0], err, &stderr)
	}
	return nil
}

func (w *world) pid(t *testing.T, name string) int {
	pids, err := w.Pids()
	must(t, err)
	return pids[name]
}

// database opens a region's database until the test ends, and runs the statements in it.
func (w *world) database(t *testing.T, region string, statements ...string) *sql.DB {
	db, err := w.OpenDatabase(region)
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	for _, statement := range statements {
		_, err := db.ExecContext(w.ctx, statement)
		must(t, err)
	}
	return db
}

// awaitReplication waits until all regions have all writes, and returns how long that took.
func (w *world) awaitReplication(t *testing.T) time.Duration {
	ctx, cancel := context.WithTimeout(w.ctx, 3*time.Minute)
	defer cancel()
	took, err := meter.AwaitReplication(ctx, w.regions)
	must(t, err)
	return took
}

// pauseLinks holds back replication until catchUp, which returns how long the regions took to merge their backlog.
// Unlike a partition, a short pause keeps the connections, so that time includes no wait for a reconnection.
func (w *world) pauseLinks(t *testing.T) (catchUp func() time.Duration) {
	must(t, w.Pause(w.ctx, "toxiproxy"))
	return func() time.Duration {
		must(t, syscall.Kill(w.pid(t, "toxiproxy"), syscall.SIGCONT))
		return w.awaitReplication(t)
	}
}
