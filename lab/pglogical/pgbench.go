package pglogical

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/lab/load"
)

// maxRowsPerTransaction limits the rows per transaction. Each row needs two variables, and pgbench allows 255 per statement.
const maxRowsPerTransaction = 127

// startLoad starts one single-threaded pgbench per node, without a rate limit. Deadlocked transactions are retried, and
// permanent failures are counted.
func (m *mesh) startLoad(ctx context.Context, l load.Load) load.Running {
	regions := m.stack.Topology().Regions
	return load.StartPerRegion(ctx, "pgbench", regions, func(ctx context.Context, i int, onLoadEnd func()) (load.ResponseStats, error) {
		dir, err := os.MkdirTemp("", "pangea-pgbench-")
		if err != nil {
			return load.ResponseStats{}, fmt.Errorf("make pgbench's directory: %w", err)
		}
		defer os.RemoveAll(dir)
		if err := os.WriteFile(filepath.Join(dir, "script"), []byte(pgbenchScript(l)), 0o644); err != nil {
			return load.ResponseStats{}, fmt.Errorf("write pgbench's script: %w", err)
		}
		return m.runPgbench(ctx, regions[i].Name, l, l.Seed*len(regions)+i, dir, onLoadEnd)
	})
}

func (m *mesh) runPgbench(ctx context.Context, node string, l load.Load, seed int, dir string, onLoadEnd func()) (a load.ResponseStats, err error) {
	dsn, err := m.stack.DSN(node)
	if err != nil {
		return a, err
	}
	log := filepath.Join(dir, node)
	args := []string{
		"--no-vacuum", "--protocol", "prepared", "--file", filepath.Join(dir, "script"),
		"--client", strconv.Itoa(l.Connections), "--jobs", "1", "--time", strconv.Itoa(int(l.Duration.Seconds())),
		"--random-seed", strconv.Itoa(seed), "--max-tries", "10",
		"--log", "--log-prefix", log, "--sampling-rate", fmt.Sprint(min(1, 0.1*float64(l.RowsPerRequest))),
	}
	cmd := exec.CommandContext(ctx, m.bin.Path("pgbench"), append(args, dsn)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C must reach pgbench only through ctx
	printed, err := cmd.CombinedOutput()
	if err != nil {
		return a, fmt.Errorf("%w: %s", err, printed)
	}
	onLoadEnd()
	done, errDone := parseCount(printed, "number of transactions actually processed")
	failed, errFailed := parseCount(printed, "number of failed transactions")
	a = load.ResponseStats{Elapsed: l.Duration, Requests: done, Writes: done * uint64(l.RowsPerRequest), Errors: map[string]uint64{"transactions": failed}}
	a.P50, a.P99, err = latenciesFromLogs(log)
	return a, errors.Join(errDone, errFailed, err)
}

func parseCount(printed []byte, label string) (uint64, error) {
	found := regexp.MustCompile(label + `: (\d+)`).FindSubmatch(printed)
	if found == nil {
		return 0, fmt.Errorf("no %s in what it printed: %s", label, printed)
	}
	return strconv.ParseUint(string(found[1]), 10, 64)
}

// latenciesFromLogs returns quantiles of transaction latency from the pgbench logs whose names start with prefix.
func latenciesFromLogs(prefix string) (p50, p99 time.Duration, err error) {
	files, err := filepath.Glob(prefix + ".*")
	if err != nil {
		return 0, 0, err
	}
	var times []time.Duration
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return 0, 0, fmt.Errorf("read latencies: %w", err)
		}
		for line := range strings.Lines(string(text)) {
			var client, transaction, micros int64
			if _, err := fmt.Sscan(line, &client, &transaction, &micros); err == nil { // a failed transaction has a word for its time
				times = append(times, time.Duration(micros)*time.Microsecond)
			}
		}
	}
	if len(times) == 0 {
		return 0, 0, errors.New("it logged no transactions")
	}
	slices.Sort(times)
	return times[(len(times)-1)/2], times[(len(times)-1)*99/100], nil
}

// pgbenchScript returns a pgbench script that upserts the rows of one request of l in one statement, which is the cheapest way.
// The statement deduplicates keys, as ON CONFLICT requires, and sorts them to avoid deadlocks with other transactions
// and with the apply workers.
func pgbenchScript(l load.Load) string {
	key := fmt.Sprintf("random_zipfian(1, %d, %g)", load.DefaultKeyCount, load.ZipfExponent)
	if l.UniformKeys {
		key = fmt.Sprintf("random(1, %d)", load.DefaultKeyCount)
	}
	var text strings.Builder
	var values []string
	for i := range l.RowsPerRequest {
		fmt.Fprintf(&text, "\\set k%d %s\n\\set v%d random(0, 999999999)\n", i, key, i)
		values = append(values, fmt.Sprintf("(:k%d, :v%d)", i, i))
	}
	if l.RowsPerRequest == 1 {
		return text.String() + strings.NewReplacer("$1", ":k0", "$2", ":v0").Replace(upsertSQL) + ";\n"
	}
	return text.String() + `INSERT INTO profile (key, value) ` +
		`SELECT DISTINCT ON (key) key, value FROM (VALUES ` + strings.Join(values, ", ") + `) AS row (key, value) ORDER BY key ` +
		"ON CONFLICT (key) DO UPDATE SET value = EXCLUDED.value;\n"
}
