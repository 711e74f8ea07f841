//go:build experiments

package lab_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// Each experiment starts a fresh stack of real programs, loads it for some seconds, leaves
// a record of it and no stack. Whether claims hold that are about speed depends on the
// machine: those that do not are in the record.
func TestExperiments_LeaveRecords(t *testing.T) {
	t.Parallel()
	root := cleanRoot(t, "us", "eu")
	for _, args := range [][]string{
		{"soak", "-short", "-rate", "200", "-duration", "6s", "-out", "docs", "-seed", "7"},
		{"soak", "-short", "-users", "200", "-rate", "200", "-duration", "9s", "-out", "docs", "-name", "soak-users"},
		{"catchup", "-short", "-duration", "3s", "-out", "docs"},
		{"lag", "-rates", "100", "-step", "3s", "-rounds", "1", "-out", "docs", "-connections", "2"},
		{"scale", "-curve", "rows", "-rows", "300", "-duration", "3s", "-rounds", "1", "-steady", "100", "-out", "docs"},
	} {
		err := run(t.Context(), t.Output(), root, args...)
		if err != nil && !strings.Contains(err.Error(), "hold") {
			t.Fatalf("%s: %v", args[0], err)
		}
	}
	for _, name := range []string{"soak", "soak-users", "catchup", "lag", "scale-rows"} {
		r, err := report.Read(filepath.Join(root, "docs", name+".json"))
		if err != nil {
			t.Fatal(err)
		}
		if r.AcknowledgedWrites < 300 || len(r.Assertions) == 0 || len(r.Tables[0].Rows) == 0 || r.Machine.Commit == "" {
			t.Errorf("%s: got %d writes, claims %v", name, r.AcknowledgedWrites, r.Assertions)
		}
		if strings.Contains(fmt.Sprint(r.Tables), "the logs could not be read") {
			t.Errorf("%s: %v", name, r.Tables[len(r.Tables)-1].Rows)
		}
		if want := "`GOGC=" + cmp.Or(os.Getenv("GOGC"), "100") + "`"; name == "soak-users" && !strings.Contains(r.Description, want) {
			t.Errorf("the regions did not report %s: %s", want, r.Description)
		}
		if _, err := os.Stat(filepath.Join(root, "docs", name+".svg")); err != nil {
			t.Errorf("its charts: %v", err)
		}
		noneButOfSpeed(t, r)
	}
	if left, err := os.ReadDir(filepath.Join(root, ".pangea", "bench", ".pangea", "postgres")); err == nil && len(left) > 0 {
		t.Errorf("the fresh stack has left %v", left)
	}
}

// On what runs, an experiment finds its own keys each time, and a slow machine is no failure.
func TestExperiments_MayBeRepeatedOnWhatRuns(t *testing.T) {
	t.Parallel()
	root := cleanRoot(t, "us", "eu")
	seeds := make(map[uint64]bool)
	for _, args := range [][]string{{"up"}, {"crdt", "-pairs", "40", "-running"}, {"crdt", "-pairs", "40", "-running"}} {
		if err := run(t.Context(), t.Output(), root, args...); err != nil {
			t.Fatalf("%v: %v", args, err)
		}
		if r, err := report.Read(filepath.Join(root, ".pangea", "results", "crdt.json")); err == nil {
			seeds[r.Seed] = true
			if want := fmt.Sprintf("-seed %d", r.Seed); !strings.Contains(r.Command, want) {
				t.Errorf("recorded is %s, want %s in it", r.Command, want)
			}
		}
	}
	if len(seeds) != 2 {
		t.Errorf("got the seeds %v, want one for each time", seeds)
	}
}

// A region of a real stack is killed under load, and then destroyed, and the record says
// what became of what it had promised (I14).
func TestLoss_OneRoundOnARealStack(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, "us", "eu", "ap")
	t.Cleanup(func() {
		if err := run(context.Background(), t.Output(), root, "clean"); err != nil {
			t.Error(err)
		}
	})
	checkout(t, root)
	err := run(t.Context(), t.Output(), root, "loss",
		"-rounds", "1", "-rate", "200", "-region", "eu", "-seed", "9046", "-out", "docs") // a seed of short waits
	if err != nil && !strings.Contains(err.Error(), "hold") {
		t.Fatal(err)
	}
	record, err := report.Read(filepath.Join(root, "docs", "loss.json"))
	if err != nil {
		t.Fatal(err)
	}
	noneButOfSpeed(t, record)
	if want := "pangea exp loss -rounds 1 -rate 200 -region eu -seed 9046 -out docs"; record.Command != want {
		t.Errorf("got the command %q, want %q", record.Command, want)
	}
	for _, fault := range []string{"killed", "destroyed"} {
		for _, class := range region.Classes() {
			if rpo := fmt.Sprintf("%s: the RPO of %s with `X-Ack: peer`", fault, class); !holds(record, rpo) {
				t.Errorf("it does not hold, or is not claimed: %s", rpo)
			}
		}
	}
}

// noneButOfSpeed fails for the broken claims that no machine may break.
func noneButOfSpeed(t *testing.T, r *report.Record) {
	t.Helper()
	for _, c := range r.FailedAssertions() {
		if !c.TimingDependent {
			t.Errorf("%s: %s: %s", r.Name, c.Text, c.Observed)
		}
	}
}

// cleanRoot is a checkout with the programs, whose stack is deleted when the test ends.
func cleanRoot(t *testing.T, regions ...string) string {
	t.Helper()
	root := stacktest.RootDirWithPrograms(t, regions...)
	checkout(t, root)
	t.Cleanup(func() {
		if err := run(context.Background(), t.Output(), root, "clean"); err != nil {
			t.Error(err)
		}
	})
	return root
}

// Any other class would make the region ship immediately. The checker must recognise the loss of disks without them.
func TestLoss_OfDelayedClassesOnly(t *testing.T) {
	root := cleanRoot(t, "us", "eu", "ap")
	err := run(t.Context(), t.Output(), root, "loss", "-fault", "destroyed", "-rounds", "2", "-rate", "200", "-out", "docs")
	if err != nil && !strings.Contains(err.Error(), "hold") {
		t.Fatal(err)
	}
	record, err := report.Read(filepath.Join(root, "docs", "loss.json"))
	if err != nil {
		t.Fatal(err)
	}
	noneButOfSpeed(t, record)
	var classes []string
	for _, row := range record.Tables[0].Rows {
		if row[1] == "delayed" {
			classes = append(classes, row[2])
		}
	}
	if got := strings.Join(classes, " "); got != "profile prefs" {
		t.Errorf("the delayed round has the classes %q", got)
	}
	for _, row := range record.Tables[2].Rows { // A loss of disks that is not recognised violates the property "ledgers".
		if violations := row[len(row)-1]; violations != "0" {
			t.Errorf("%s: %s violations", row[1], violations)
		}
	}
}
