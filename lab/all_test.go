package lab_test

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/local"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// One that cannot be completed is named in the end, and does not keep others from being
// run. The ledger is written all the same.
func TestAll_GoesOn(t *testing.T) {
	t.Parallel()
	root := stacktest.RootDirWithPrograms(t, "us", "ap") // lww writes to eu
	checkout(t, root)
	t.Cleanup(func() {
		if err := run(context.Background(), t.Output(), root, "clean"); err != nil {
			t.Error(err)
		}
	})
	var out bytes.Buffer
	err := run(t.Context(), io.MultiWriter(&out, t.Output()), root, "all", "-short", "-seed", "7", "-only", "ryw,lww")
	if err == nil || !strings.Contains(err.Error(), "lww") {
		t.Errorf("got %v, want lww named", err)
	}
	for _, want := range []string{"1 of 2: lww", "2 of 2: ryw", "lww        │ –", "ryw.md"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q was not printed", want)
		}
	}
	r, err := report.Read(filepath.Join(root, ".pangea", "results", "ryw.json"))
	if err != nil {
		t.Fatal(err)
	}
	if want := "pangea exp ryw -short -seed 7"; r.Command != want || r.Seed != 7 {
		t.Errorf("got %q and seed %d, want %q", r.Command, r.Seed, want)
	}
	ledger, err := os.ReadFile(filepath.Join(root, ".pangea", "ledger.md"))
	if err != nil || !strings.Contains(string(ledger), "not measured") {
		t.Errorf("got %v and\n%s", err, ledger)
	}
}

func TestAll_RenewsTheCommittedRecords(t *testing.T) {
	left, err := filepath.Glob("../docs/results/*.json")
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range lab.Experiments() {
		i := slices.Index(left, "../docs/results/"+x.RecordName()+".json")
		if i < 0 {
			t.Fatalf("the record %s is not committed, or is renewed twice", x.RecordName())
		}
		left = slices.Delete(left, i, i+1)
		command := x.Command()
		command.Action = func(context.Context, *cli.Command) error { return nil }
		if err := command.Run(t.Context(), x.Args(false)); err != nil || x.EstimatedDuration == 0 {
			t.Errorf("%v: got %v and an estimate of %v", x.Args(false), err, x.EstimatedDuration)
		}
		if example := "For example: pangea exp " + x.Name; !strings.Contains(command.Description, example) {
			t.Errorf("the help of %s lacks %q", x.Name, example)
		}
	}
	if len(left) > 0 {
		t.Errorf("`exp all` does not renew %v", left)
	}
}

func TestAll_KeepsCurrentRecords(t *testing.T) {
	root, runs := checkoutRoot(t), 0
	x := experiment.Experiment{Name: "broken", Run: func(_ context.Context, l *experiment.Lab) error {
		runs++
		r := &report.Record{Title: "A broken claim"}
		r.Assert(false, "it holds", "it does not")
		return l.SaveRecord(r)
	}}
	const commit = " && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm change"
	for _, step := range []struct {
		change, flags string
		runs          int
	}{
		{"echo .pangea >.gitignore" + commit, "", 1},
		{"", "", 0},
		{"", "-again", 1},
		{"touch README.md a_test.go" + commit, "", 0},
		{"touch a.go" + commit, "", 1},
		{"", "-seed 2", 1},
		{"touch b.go", "-seed 2", 1},
		{"", "-seed 2", 1},
	} {
		change := exec.CommandContext(t.Context(), "sh", "-c", step.change)
		change.Dir, runs = root, 0
		if out, err := change.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		command := &cli.Command{Writer: io.Discard, Flags: []cli.Flag{local.RootFlag()}, Commands: experiment.Suite{x}.Commands()}
		err := command.Run(t.Context(), append([]string{"lab", "-root", root, "all"}, strings.Fields(step.flags)...))
		if runs != step.runs || err == nil || !strings.Contains(err.Error(), "see broken") {
			t.Errorf("%+v: got %d runs and %v", step, runs, err)
		}
	}
}

func checkoutRoot(t *testing.T) string {
	t.Helper()
	root := stacktest.RootDir(t, "us", "eu")
	checkout(t, root)
	return root
}
