//go:build size

package size

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/cli/verify"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/lab/population"
	"github.com/pangea-db/pangea/region"
)

// verify runs after all writes, so that it also checks the restored and the rebuilt region.
func (w *world) verify(t *testing.T) { w.run(t, "verify") }

// damageRecord changes the last user's counter in the database of ap, until the end of the test.
func (w *world) damageRecord(t *testing.T) {
	add := func(n int) {
		w.run(t, "psql", "--write", "ap", "-c", fmt.Sprintf("update counter set p = p + %d where key = '%s'", n, population.Key(w.users)))
	}
	add(1)
	t.Cleanup(func() { add(-1) })
}

// findDamagedRecord checks that `pangea verify` fails, and names only the record that damageRecord has changed.
func (w *world) findDamagedRecord(t *testing.T) {
	cmd := w.pangea(t, "verify", "--json")
	cmd.Stdout = nil
	printed, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%v ended with error %v, want exit status 1", cmd, err)
	}
	w.checkExit(t, cmd, nil)
	var report verify.Report
	must(t, json.Unmarshal(printed, &report))
	if d, key := report.Differences, population.Key(w.users); len(d) != 1 || d[0].Class != "counter" || d[0].Key != key {
		t.Errorf("verify names %v, want only the counter %s", d, key)
	}
}

// readLedger checks that us, which has received the import, accounts for each event of its log.
func (w *world) readLedger(t *testing.T) {
	us, err := client.New("http://"+w.Topology().Regions[0].HTTP, w.timeout())
	must(t, err)
	defer us.Close()
	var response struct {
		Ledger []region.LedgerRow `json:"ledger"`
	}
	must(t, us.Get("/ledger", &response))
	var liveFields int64
	for _, row := range response.Ledger {
		if row.Origin != "us" {
			continue
		}
		if row.Committed != row.Live+row.Merged+row.Superseded+row.Concurrent+row.ClockSkew+row.Removed+row.Lost {
			t.Errorf("the ledger does not balance: %+v", row)
		}
		if row.Class == "prefs" {
			liveFields = row.Live
		}
	}
	if want := 10 * int64(w.users); liveFields != want {
		t.Errorf("the ledger has %d live fields of prefs, want %d: %+v", liveFields, want, response.Ledger)
	}
}
