package experiment

import (
	"cmp"
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/report"
)

// Renewal says how `exp all` renews one record. The zero value runs an experiment with its defaults.
type Renewal struct {
	Record    string        // the name of the record, if it is not that of the experiment
	Flags     string        // flags that select the record
	FullFlags string        // flags that size the run; -short omits them
	Duration  time.Duration // the estimated duration, if these flags change it
}

// Renewing returns the experiment as `exp all` runs it for one record. Flags keep their values, so each record needs
// an Experiment of its own.
func (x Experiment) Renewing(r Renewal) Experiment {
	x.renewal, x.EstimatedDuration = r, cmp.Or(r.Duration, x.EstimatedDuration)
	return x
}

// RecordName returns the name of the record that the experiment leaves in `exp all`.
func (x Experiment) RecordName() string { return cmp.Or(x.renewal.Record, x.Name) }

// Args returns the command and flags with which `exp all` runs the experiment.
func (x Experiment) Args(short bool) []string {
	args := strings.Fields(x.Name + " " + x.renewal.Flags)
	if short {
		return args
	}
	return append(args, strings.Fields(x.renewal.FullFlags)...)
}

// currentRecord returns the named record if it is from this run's command, code and kind of machine, and nil otherwise.
func (l *Lab) currentRecord(ctx context.Context, name string) *report.Record {
	r, err := report.Read(filepath.Join(outputDir(l.Command), name+".json"))
	if err != nil || r.Command != l.commandLine || r.Machine.DescribeHardware() != l.machine.DescribeHardware() ||
		!sameCode(ctx, l.String("root"), r.Machine.Commit, l.machine.Commit) {
		return nil
	}
	return r
}

// codePaths returns Git's pathspec of topology.yaml and the files from which the pangea program is built.
func codePaths() []string {
	return []string{
		"--", "*.go", "go.mod", "go.sum", "topology.yaml",
		// The program embeds these files.
		"dashboards/console/page", "dashboards/console/dist/charts.*", "dashboards/console/dist/land.svg",
		"dashboards/prometheus/alerts.yml", "dashboards/prometheus/prometheus.yml", "gen/audit/written.txt", "lab/load/*.lua",
		"local/postgres/*.sql", "local/postgres/tuning.conf", "region/openapi/openapi.yaml", "region/store/*.sql",
		// It does not import these.
		":!*_test.go", ":!*/testdata/*", ":!tests", ":!docs", ":!clients", ":!packaging", ":!examples",
		":!client/pangeahttp", ":!client/pangeatest", ":!dashboards/console/browser", ":!internal/tool",
		":!cmd/chaos/main.go", ":!cmd/gen/main.go", ":!cmd/lab/main.go", ":!cmd/region/main.go", ":!cmd/router/main.go", ":!cmd/toxiproxy/main.go",
	}
}

// sameCode reports whether two commits of the checkout at root have the same code. A commit with the suffix "+" had
// unknown changes, and equals no other. Nor does a commit that the checkout lacks, as after a rebase.
func sameCode(ctx context.Context, root, a, b string) bool {
	if strings.HasSuffix(a, "+") || strings.HasSuffix(b, "+") {
		return false
	}
	return a == b || exec.CommandContext(ctx, "git", slices.Concat([]string{"-C", root, "diff", "--quiet", "--end-of-options", a, b}, codePaths())...).Run() == nil
}

// measuredCommit returns the commit that a record names: the last that changed the code, up to the one from which this
// program was built. The checkout's HEAD may have moved since. Go marks a build with "+" if any file was modified, so
// the mark is dropped if the checkout has exactly the code of that commit.
func measuredCommit(ctx context.Context, root, built string) string {
	head := GitCommit(ctx, root)
	if built == "" {
		return head
	}
	base, modified := strings.CutSuffix(built, "+")
	commit := lastCodeCommit(ctx, root, base)
	if modified && !sameCode(ctx, root, commit, head) {
		return commit + "+"
	}
	return commit
}

// lastCodeCommit returns the last commit up to the given one that changed the code, or the given one if Git finds none.
func lastCodeCommit(ctx context.Context, root, commit string) string {
	id, err := exec.CommandContext(ctx, "git", append([]string{"-C", root, "rev-list", "-1", "--end-of-options", commit}, codePaths()...)...).Output()
	if err != nil {
		return commit
	}
	return cmp.Or(strings.TrimSpace(string(id)), commit)
}

// GitCommit returns the last commit that changed the code in the checkout at root. It appends "+" if any code is modified.
func GitCommit(ctx context.Context, root string) string {
	id, err := exec.CommandContext(ctx, "git", "-C", root, "rev-parse", "HEAD").Output()
	if err != nil {
		return "" // no checkout, or no git
	}
	commit := lastCodeCommit(ctx, root, strings.TrimSpace(string(id)))
	changes, err := exec.CommandContext(ctx, "git", append([]string{"-C", root, "status", "--porcelain"}, codePaths()...)...).Output()
	if err != nil || len(changes) > 0 {
		return commit + "+"
	}
	return commit
}
