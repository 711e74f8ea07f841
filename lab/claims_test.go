//go:build experiments

package lab_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/lab/report"
)

// The experiments that count what is lost hold their claims on any machine, but for those
// of speed.
func TestExperiments_HoldTheirClaims(t *testing.T) {
	for _, some := range [][][]string{
		{{"lww", "-pairs", "100", "-rate", "50", "-scene", "5", "-scene", "8"}, {"crdt", "-pairs", "60", "-rate", "50"}, {"latency", "-writes", "10"}},
		{{"partition", "-cut", "12s", "-rate", "100"}},
		{{"failover", "-kills", "1", "-rate", "200"}, {"ryw", "-writes", "40"}},
		{{"failback", "-away", "3s", "-subjects", "60", "-rate", "60"}},
		{{"causal", "-pairs", "40"}},
		{{"alone", "-short"}},
		{{"members", "-short"}},
		{{"records", "-short"}},
		{{"once", "-short"}},
		{{"stock", "-short"}},
		{{"feed", "-short"}},
		{{"residency", "-short"}},
		{{"erasure", "-short"}},
	} {
		t.Run(some[0][0], func(t *testing.T) {
			t.Parallel()
			holdTheirClaims(t, some)
		})
	}
}

func holdTheirClaims(t *testing.T, experiments [][]string) {
	t.Helper()
	root := cleanRoot(t, "us", "eu", "ap")
	apart(t, root)
	for _, args := range experiments {
		r := recordOf(t, root, args)
		if control := controlOf(args[0]); !holds(r, control) {
			if r = recordOf(t, root, args); !holds(r, control) {
				t.Errorf("%s: twice it did not hold that %s: the reads prove nothing", args[0], control)
			}
		}
		if r.AcknowledgedWrites == 0 || len(r.Assertions) == 0 || len(r.Tables) == 0 {
			t.Errorf("%s: %d writes, %d claims", args[0], r.AcknowledgedWrites, len(r.Assertions))
		}
		noneButOfSpeed(t, r)
	}
}

// controlOf is in the claim of an experiment about what has to be seen where nothing guards
// against it, if that is one of speed: a busy machine may hide it, but not twice. It is in
// every claim where there is none.
func controlOf(experiment string) string {
	switch experiment {
	case "failback":
		return "a recovering region serves some stale reads"
	case "erasure":
		return "finds markers in conflicts"
	case "once":
		return "without atomic batches"
	case "stock":
		return "a counter sells more"
	case "ryw":
		return "gets stale reads in every class"
	}
	return ""
}

// holds reports whether the claim with that text holds.
func holds(r *report.Record, text string) bool {
	return slices.ContainsFunc(r.Assertions, func(c report.Assertion) bool { return c.Passed && strings.Contains(c.Text, text) })
}

// apart gives the regions distances at which two writes can pass each other.
func apart(t *testing.T, root string) {
	t.Helper()
	file := filepath.Join(root, "topology.yaml")
	world, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	further := strings.ReplaceAll(string(world), ": 20ms", ": 200ms")
	if further == string(world) {
		t.Fatal("no distance was found in " + file)
	}
	if err := os.WriteFile(file, []byte(further), 0o644); err != nil {
		t.Fatal(err)
	}
}

// recordOf runs an experiment, and returns the record that it leaves.
func recordOf(t *testing.T, root string, args []string) *report.Record {
	t.Helper()
	if err := run(t.Context(), t.Output(), root, slices.Concat(args, []string{"-out", "docs"})...); err != nil && !strings.Contains(err.Error(), "hold") {
		t.Fatalf("%s: %v", args[0], err)
	}
	r, err := report.Read(filepath.Join(root, "docs", args[0]+".json"))
	if err != nil {
		t.Fatal(err)
	}
	return r
}
