package nemesis

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

// runCommand runs the command as it is typed.
func runCommand(ctx context.Context, out io.Writer, root string, args ...string) error {
	command := &cli.Command{Writer: out, Flags: []cli.Flag{local.RootFlag()}, Commands: []*cli.Command{Command()}}
	return command.Run(ctx, append([]string{"pangea", "-root", root, "nemesis"}, args...))
}

// Two fixed plans break no promise: one with erasures in three regions, and one that freezes stock in two with a witness.
// `pangea nemesis` draws new ones.
func TestNemesis_FindsNothing(t *testing.T) {
	t.Parallel()
	for seed, names := range map[string][]string{"1798273828101": {"us", "eu", "ap"}, "1798273943774": {"us", "eu", region.Witness}} {
		root := stacktest.RootDirWithPrograms(t, names...)
		var out strings.Builder
		if err := runCommand(t.Context(), io.MultiWriter(&out, t.Output()), root, "-seed", seed, "-duration", "5s", "-shrink", "1s"); err != nil {
			t.Fatalf("%v; play it again with `pangea nemesis -seed`, and the seed above, in a world of %v", err, names)
		}
		if !strings.Contains(out.String(), "units sold") {
			t.Errorf("nothing was sold in a world of %v", names)
		}
		if names[2] != region.Witness && !strings.Contains(out.String(), "changes received") {
			t.Errorf("no watcher was notified of anything in a world of %v", names)
		}
	}
}

// A row that is changed behind a region's back breaks a promise: the fault search finds it, makes the plan small, and
// leaves what can be played again.
func TestNemesis_FindsAndLeavesWhatIsBroken(t *testing.T) {
	t.Parallel()
	root := stacktest.RootDirWithPrograms(t, "us", "eu")
	plan := filepath.Join(root, "plan.txt")
	if err := os.WriteFile(plan, []byte("load -rate 100 -mix counter=1\nat 1s partition us eu\nat 6s heal us eu\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var spoiling sync.WaitGroup
	spoiling.Go(func() { spoil(t, filepath.Join(root, ".pangea", "bench")) })
	err := runCommand(t.Context(), t.Output(), root, plan)
	spoiling.Wait()
	if err == nil || !strings.Contains(err.Error(), "a promise is broken") {
		t.Fatalf("it found %v", err)
	}
	left := filepath.Join(root, ".pangea", "nemesis", "plan-again")
	for _, file := range []string{".txt", "/played.log", "/history/history.jsonl", "/log/region-us.log"} {
		if _, err := os.Stat(left + file); err != nil {
			t.Error(err)
		}
	}
}

// spoil adds to a counter of us in its database, once there is one.
func spoil(t *testing.T, root string) {
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		s, err := stack.Open(root)
		if err != nil {
			return err.Error()
		}
		db, err := s.OpenDatabase("us")
		if err != nil {
			return err.Error()
		}
		defer db.Close()
		changed, err := db.ExecContext(t.Context(), "update counter set p = p + 1000 where key like 'nemesis-%'")
		if err != nil {
			return err.Error()
		}
		if n, _ := changed.RowsAffected(); n == 0 {
			return "no counter is written yet"
		}
		return ""
	})
}
