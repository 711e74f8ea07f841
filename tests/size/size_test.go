//go:build size

package size

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/pangea-db/pangea/lab/population"
)

const (
	// minRecords is the default size. The snapshot of a much smaller world arrives before its link can be cut twice.
	minRecords = 1_000_000
	// maxGrowth bounds the time of an operation, as a multiple of its time at a tenth of the size.
	maxGrowth = 15
	// No operation fills the cache, so a region may take maxRegionMemory, and filterBytes for each record in its Bloom
	// filters. With a full cache, docs/sizing.md allows about twice as much.
	maxRegionMemory, filterBytes = 350e6, 5
	// maxCommandMemory bounds the memory of a command at any size.
	maxCommandMemory = 200e6
	// maxSilence bounds the time for which a command prints no progress.
	maxSilence = 30 * time.Second
)

type operation struct {
	name    string
	prepare func(*world, *testing.T) // if not nil, runs before the measurement
	run     func(*world, *testing.T)
}

func operations() []operation {
	return []operation{
		{name: "import", run: (*world).importUsers},
		{name: "start all", prepare: (*world).down, run: (*world).startAll},
		{name: "export", run: besideWrites((*world).export)},
		{name: "erase a person", run: besideWrites((*world).erase)},
		{name: "back up", run: besideWrites((*world).backUp)},
		{name: "restore", prepare: (*world).deleteLogs, run: besideWrites((*world).restore)},
		{name: "rebuild", run: besideWrites((*world).rebuild)},
		{name: "add an index", run: besideWrites((*world).addIndex)},
		{name: "verify", run: (*world).verify},
		{name: "find a damaged record", prepare: (*world).damageRecord, run: (*world).findDamagedRecord},
		{name: "read the ledger", run: (*world).readLedger},
	}
}

func TestOperations(t *testing.T) {
	records, err := strconv.Atoi(cmp.Or(os.Getenv("PANGEA_SIZE_RECORDS"), strconv.Itoa(minRecords)))
	if err != nil || records < minRecords {
		t.Fatalf("PANGEA_SIZE_RECORDS must be a whole number of at least %d", minRecords)
	}
	users := records / population.RecordsPerUser
	whole := start(t, users, os.Getenv("PANGEA_SIZE_WORLD")) // A kept world has fixed ports, so it must bind them first.
	tenth := start(t, users/10, "")

	var table strings.Builder
	fmt.Fprintf(&table, "With %s · %s records:\n", humanize.Comma(int64(records/10)), humanize.Comma(int64(records)))
	table.WriteString("| operation | seconds | ratio | region, MB | Postgres, MB | command, MB |\n|---|---:|---:|---:|---:|---:|\n")
	for _, op := range operations() {
		// Both worlds run an operation before either runs the next, so that a change in the machine's speed affects both.
		s, l := op.runIn(t, "tenth", tenth), op.runIn(t, "whole", whole)
		if s.elapsed == 0 || l.elapsed == 0 {
			continue
		}
		growth := l.elapsed.Seconds() / s.elapsed.Seconds()
		fmt.Fprintf(&table, "| %s | %.0f · %.0f | %.1f | %d · %d | %d · %d | %d · %d |\n", op.name, s.elapsed.Seconds(), l.elapsed.Seconds(), growth,
			s.region/1e6, l.region/1e6, s.postgres/1e6, l.postgres/1e6, s.command/1e6, l.command/1e6)
		if growth > maxGrowth {
			t.Errorf("%s took %.1f times as long as at a tenth of the size, want at most %d", op.name, growth, maxGrowth)
		}
	}
	t.Log(table.String())
}

// runIn runs the operation in a subtest. The cost is zero if the operation was not needed, was not selected, or has not ended.
func (op operation) runIn(t *testing.T, worldName string, w *world) (c cost) {
	if op.name == "import" && w.hasUsers() {
		return c
	}
	t.Run(worldName+"/"+op.name, func(t *testing.T) {
		if op.prepare != nil {
			op.prepare(w, t)
		}
		c = w.measure(func() { op.run(w, t) })
		t.Log(c)
		if limit := maxRegionMemory + filterBytes*int64(w.users*population.RecordsPerUser); c.region == 0 || c.region > limit {
			t.Errorf("a region took %d MB, want at most %d", c.region/1e6, limit/1e6)
		}
		if c.command > maxCommandMemory {
			t.Errorf("a command took %d MB, want at most %.0f", c.command/1e6, maxCommandMemory/1e6)
		}
	})
	return c
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
