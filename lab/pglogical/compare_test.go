//go:build experiments

package pglogical

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

var names = []string{"us", "eu", "ap"}

// withTestMesh calls do with a new mesh, and checks that the mesh is deleted afterwards.
func withTestMesh(t *testing.T, do func(*mesh)) {
	t.Helper()
	root := stacktest.RootDirWithPrograms(t, names...)
	world, err := topology.Load(filepath.Join(root, "topology.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	bin, err := install(t.Context(), func(string) { t.Fatal("first run `go run ./tests/install postgres pglogical`") })
	if err != nil {
		t.Fatal(err)
	}
	err = withMesh(t.Context(), bin, filepath.Join(root, ".pangea"), world, func(m *mesh) error {
		do(m)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(root, ".pangea", "mesh")); !os.IsNotExist(err) {
		t.Errorf("the mesh is not gone: %v", err)
	}
}

// pgbench writes what the nodes replicate, and a key that does not arrive is counted.
func TestMesh_ReplicatesAndCounts(t *testing.T) {
	withTestMesh(t, func(m *mesh) { replicatesAndCounts(t, m) })
}

func replicatesAndCounts(t *testing.T, m *mesh) {
	t.Helper()
	for _, l := range []load.Load{{RowsPerRequest: 1}, {RowsPerRequest: 100}} {
		l.Connections, l.Duration = 2, 2*time.Second
		a, err := m.startLoad(t.Context(), l).Wait()
		if err != nil {
			t.Error(err)
			return
		}
		t.Logf("%+v: %+v", l, a)
		if a.Writes == 0 || a.P99 == 0 || a.Failed() != 0 {
			t.Errorf("got %+v, want transactions and their p99", a)
		}
	}
	if err := awaitReplication(t.Context(), m, names); err != nil {
		t.Error(err)
	}
	before := differing(t, m)
	t.Logf("%d keys differ after it", before)
	if err := m.exec(t.Context(), "eu", `SELECT pglogical.alter_subscription_disable('eu_us', true)`); err != nil {
		t.Error(err)
	}
	if err := m.put(t.Context(), "us", "not in eu", "1"); err != nil {
		t.Error(err)
	}
	err := experiment.PollUntil(t.Context(), time.Minute, 10*time.Millisecond, func() (bool, error) {
		value, err := m.get(t.Context(), "ap", "not in eu")
		return value != "", err
	})
	if err != nil {
		t.Error(err)
	}
	if got := differing(t, m); got != before+1 {
		t.Errorf("%d keys differ when one more does not arrive, and %d before", got, before)
	}
}

// By Zipf's law, over a third of the writes would go to a key that exists.
func TestMesh_KeysCanBeUniform(t *testing.T) {
	withTestMesh(t, func(m *mesh) {
		written, err := m.startLoad(t.Context(), load.Load{RowsPerRequest: 1, Connections: 2, Duration: 2 * time.Second, UniformKeys: true}).Wait()
		var rows uint64
		err = errors.Join(err, awaitReplication(t.Context(), m, names), m.nodes["us"].QueryRowContext(t.Context(), `SELECT count(*) FROM profile`).Scan(&rows))
		if err != nil || written.Writes < 100 || rows < written.Writes*95/100 {
			t.Errorf("got %v, and %d rows after %d writes, want about one row for each", err, rows, written.Writes)
		}
	})
}

func differing(t *testing.T, m *mesh) int {
	t.Helper()
	n, err := m.countDifferingKeys(t.Context())
	if err != nil {
		t.Error(err)
	}
	return n
}

// Both systems, for real, one after the other: each is loaded, watched, drained and compared, and
// nothing of Pangea's differs (I7).
func TestExperiment_ComparesBothSystems(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, names...)
	for _, args := range []string{"init -q", "-c user.name=test -c user.email=test@example.com commit -q --allow-empty -m empty"} {
		if out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", root}, strings.Fields(args)...)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", args, err, out)
		}
	}
	command := &cli.Command{Writer: t.Output(), Flags: []cli.Flag{local.RootFlag()}, Commands: []*cli.Command{Experiment().Command()}}
	err := command.Run(t.Context(), []string{"lab", "-root", root, "peers", "-rounds", "1", "-duration", "3s", "-clients", "4", "-rows", "10", "-out", "."})
	if err != nil {
		t.Log(err) // claims of speed may be broken
	}
	text, err := os.ReadFile(filepath.Join(root, "figures", "peers.json"))
	if err != nil {
		t.Fatal(err)
	}
	var record struct{ Figures [2]comparison }
	err = json.Unmarshal(text, &record)
	direct, linked := record.Figures[0].Rounds, record.Figures[1].Rounds
	if err != nil || len(direct) != 4 || len(linked) != 4 {
		t.Fatalf("got %v, and %d and %d measurements, want 4 on each network", err, len(direct), len(linked))
	}
	for i, m := range append(direct, linked...) {
		if m.CPU["postgres"] <= 0 || m.CPU[clientsKind] <= 0 || (m.CPU["toxiproxy"] > 0) != (i >= len(direct)) {
			t.Errorf("measurement %d: got the CPU times %v", i, m.CPU)
		}
		if lag := m.Links[0].Lag.Summary; m.Writes == 0 || m.Failed > 0 || m.P99 == 0 || m.Load.RowsPerRequest == 1 && (lag.Count == 0 || lag.Min <= 0) {
			t.Errorf("got %+v, want writes, a p99 and a lag", m)
		}
		// On a busy machine a worker of pglogical may stop, and start again minutes later.
		if m.System == pangeaName && (m.DrainTime < 0 || m.DifferingKeys > 0) {
			t.Errorf("got %+v, want an end at which no key differs", m)
		}
	}
}
