package nemesis

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/build"
	"github.com/pangea-db/pangea/lab/report"
)

// faultSearchTotals summarizes one fault search. It is stored as one line of "hunts.jsonl".
type faultSearchTotals struct {
	Commit        string    `json:"code"` // the last commit that changed the region or router; "+" marks uncommitted changes
	StartedAt     time.Time `json:"begun"`
	PlansRun      int       `json:"worlds"`
	Seconds       float64   `json:"seconds"`
	Operations    int       `json:"operations"`
	ErasedPersons int       `json:"erased,omitempty"`
	salesTotals
	Faults     map[string]int `json:"faults"`
	Violations []string       `json:"broken"`
}

func (t *faultSearchTotals) add(p faultPlan, o *runResult) {
	world := faultSearchTotals{PlansRun: 1, Seconds: o.duration.Seconds(), Operations: o.operations, ErasedPersons: o.erasedPersons, salesTotals: o.sales, Faults: o.faultCounts}
	if o.violatedGuarantee != "" {
		world.Violations = []string{fmt.Sprintf("seed %d: %s", p.load.seed, o.violatedGuarantee)}
	}
	t.merge(world)
}

// save appends the totals as a JSON line to the file given by the flag -tally. Several fault searches may append
// concurrently.
func (t *faultSearchTotals) save(ctx context.Context, c *cli.Command) error {
	if t.PlansRun == 0 {
		return nil
	}
	t.Commit = commitUnderTest(ctx, c.String("root"))
	line, err := json.Marshal(t)
	if err != nil {
		return err
	}
	path := cmp.Or(c.String("tally"), filepath.Join(c.String("root"), ".pangea", "nemesis", "hunts.jsonl"))
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("record the fault search: %w", err)
	}
	_, err = file.Write(append(line, '\n'))
	return errors.Join(err, file.Close())
}

// printTotals adds up the summaries of fault searches stored in files. It prints the sums overall and for the most
// recent commit.
func printTotals(out io.Writer, files []string) error {
	var all, last faultSearchTotals
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("read tallies: %w", err)
		}
		for line := range strings.Lines(string(text)) {
			var t faultSearchTotals
			if err := json.Unmarshal([]byte(line), &t); err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
			if all.merge(t); t.Commit != last.Commit && t.StartedAt.After(last.StartedAt) {
				last = faultSearchTotals{Commit: t.Commit, StartedAt: t.StartedAt}
			}
			if t.Commit == last.Commit {
				last.merge(t)
			}
		}
	}
	table := report.Table{Header: []string{"", "all", "since commit " + last.Commit[:min(len(last.Commit), 7)]}}
	table.Add("hours", fmt.Sprintf("%.1f", all.Seconds/3600), fmt.Sprintf("%.1f", last.Seconds/3600))
	table.Add("worlds", all.PlansRun, last.PlansRun)
	table.Add("operations", all.Operations, last.Operations)
	table.Add("people erased", all.ErasedPersons, last.ErasedPersons)
	table.Add("units sold under faults", all.UnitsSold, last.UnitsSold)
	table.Add("units frozen", all.UnitsFrozen, last.UnitsFrozen)
	table.Add("units released", all.UnitsUnfrozen, last.UnitsUnfrozen)
	table.Add("stocks permitted to oversell", all.StocksAllowedToOversell, last.StocksAllowedToOversell)
	for _, kind := range slices.Sorted(maps.Keys(all.Faults)) {
		table.Add(kind, all.Faults[kind], last.Faults[kind])
	}
	table.Add("broken promises", len(all.Violations), len(last.Violations))
	_, err := fmt.Fprintln(out, table.Markdown())
	return err
}

func (t *faultSearchTotals) merge(other faultSearchTotals) {
	if t.Faults == nil {
		t.Faults = map[string]int{}
	}
	t.PlansRun, t.Seconds, t.Operations = t.PlansRun+other.PlansRun, t.Seconds+other.Seconds, t.Operations+other.Operations
	t.ErasedPersons += other.ErasedPersons
	t.salesTotals.add(other.salesTotals)
	for kind, n := range other.Faults {
		t.Faults[kind] += n
	}
	t.Violations = append(t.Violations, other.Violations...)
}

// commitUnderTest returns the last commit that changed the code under test.
func commitUnderTest(ctx context.Context, root string) string {
	product := []string{"--", "crdt", "region", "node", "shipper", "applier", "router", ":!*_test.go"}
	git := func(args ...string) string {
		out, err := exec.CommandContext(ctx, "git", append([]string{"-C", root}, append(args, product...)...)...).Output()
		if err != nil {
			return ""
		}
		return strings.TrimSpace(string(out))
	}
	commit := git("log", "-1", "--format=%h")
	if commit != "" && git("status", "--porcelain") != "" {
		commit += "+"
	}
	return cmp.Or(commit, build.Commit())
}
