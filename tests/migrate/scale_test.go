//go:build migrate

package migrate

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func TestImport_AtScale(t *testing.T) {
	users, err := strconv.Atoi(cmp.Or(os.Getenv("PANGEA_MIGRATE_USERS"), "200000"))
	if err != nil || users < 500 {
		t.Fatal("PANGEA_MIGRATE_USERS must be a number of at least 500")
	}
	t.Run("tenth", func(t *testing.T) { importUsers(t, users/10) })
	t.Run("all", func(t *testing.T) { importUsers(t, users) })
}

// importUsers imports two handles, preferences, a counter and five follows per user, with the default network latencies.
func importUsers(t *testing.T, users int) {
	w := start(t, func(top *topology.Topology) {
		top.RTT = map[string]time.Duration{"us-eu": 80 * time.Millisecond, "us-ap": 150 * time.Millisecond, "eu-ap": 120 * time.Millisecond}
	}, "us", "eu", "ap")
	// The follows are not sorted by key, as in a table that has grown over time.
	w.run(`awk -v n="$1" 'BEGIN {
		print "id,handle,email,theme,age,likes" > "users.csv"
		for (i = 0; i < n; i++) printf "%d,user%d,u%d@example.com,dark,%d,%d\n", i, i, i, 18 + i % 60, i + 1 > "users.csv"
		print "follower,followee" > "follows.csv"
		for (k = 1; k <= 5; k++) for (i = 0; i < n; i++) printf "%d,%d\n", i, (i * 7919 + k) % n > "follows.csv"
	}'`, strconv.Itoa(users))

	if took := w.measureImports(""); took > 3*time.Minute {
		tier.MissedTarget(t, "the import took %v, want under 3 minutes", took)
	}
	begun := time.Now()
	w.run("pangea verify --timeout 5m")
	t.Logf("the regions were verified equal after another %.1f s", time.Since(begun).Seconds())
	w.measureImports("--check")
	wantLines(t, "totals in ap", w.query("ap", `select (select count(*) from report.prefs), (select count(*) from report.handle),
		(select sum(value) from report.counter), (select sum(cardinality(value)) from report.tags)`),
		fmt.Sprintf("%d|%d|%d|%d\n", users, 2*users, users*(users+1)/2, 5*users))
}

// measureImports runs the imports one after the other, checks their peak memory, and returns their total time.
func (w *world) measureImports(flags string) (total time.Duration) {
	for _, arguments := range []string{
		"users.csv --class prefs --key 'user/{id}/preferences' --number age",
		"users.csv --class handle --key 'name:{handle}' --value 'user/{id}'",
		"users.csv --class handle --key 'email:{email}' --value 'user/{id}'",
		"users.csv --class counter --key 'user/{id}/likes' --value '{likes}'",
		"follows.csv --class tags --key 'user/{followee}/followers' --value '{follower}'",
	} {
		cmd, begun := w.shell("exec pangea import "+arguments+" "+flags), time.Now()
		if out, err := cmd.CombinedOutput(); err != nil {
			w.t.Fatalf("import %s %s: %v\n%.5000s", arguments, flags, err, out)
		}
		took, peak := time.Since(begun), peakMegabytes(cmd.ProcessState)
		total += took
		w.t.Logf("%5.1f s, %3.0f MB: import %s %s", took.Seconds(), peak, arguments, flags)
		if peak >= 200 {
			w.t.Errorf("the import used %.0f MB, want under 200", peak)
		}
	}
	w.t.Logf("%5.1f s in total", total.Seconds())
	return total
}

// peakMegabytes returns a process's peak resident memory. On Linux it is at least that of this test when it started the
// process, so run the test alone for exact figures.
func peakMegabytes(process *os.ProcessState) float64 {
	peak := float64(process.SysUsage().(*syscall.Rusage).Maxrss)
	if runtime.GOOS != "darwin" {
		peak *= 1024
	}
	return peak / 1e6
}
