package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// tooLargeToPack is a JSON value that makes a prefs record have a row for each field.
var tooLargeToPack = `"` + strings.Repeat("x", 2000) + `"`

// waitForPacking waits until all regions pack new records, and prefs_field is a table.
func waitForPacking(t *testing.T, w *regiontest.World) {
	t.Helper()
	for _, name := range w.RegionNames() {
		waitCount(t, w, name, "select count(*) from pg_tables where tablename = 'prefs_field'", 1)
	}
}

// The job packs existing records. An erasure then leaves nothing in either table, nor in the statistics of the table
// that has become empty (I17).
func TestErasure_CoversBothLayoutsOfPrefs(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: hasty})
	waitForPacking(t, w)
	for i := range 20 {
		w.OK(t, "us", "PATCH", fmt.Sprintf("/prefs/person%%2F4%%2F%s%d", mark, i), fmt.Sprintf(`{%q:%[1]q,"b":1}`, mark))
	}
	w.OK(t, "us", "PATCH", "/prefs/person%2F4%2Flarge", fmt.Sprintf(`{%q:%s}`, mark, tooLargeToPack))
	w.OK(t, "us", "PATCH", "/prefs/other", `{"a":1}`)
	w.Stop(t, "us")
	w.Exec(t, "us", w.DatabaseName("us"), `analyze prefs_packed; insert into prefs_field select key, f.* from prefs_packed p, unpack_prefs(p) f;
		delete from prefs_packed; update storage_layout set packed_up_to = ''; analyze prefs_field`)
	w.Start(t, "us")
	w.WaitReady(t, "us")
	waitCount(t, w, "us", "select count(*) from prefs_packed, storage_layout where packed_up_to is null", 21)
	samples := "select count(*) from pg_stats where concat(most_common_vals, histogram_bounds) like '%" + mark + "%'"
	if w.QueryInt(t, "us", samples) == 0 {
		t.Fatal("the statistics have nothing to erase")
	}
	waitErasure(t, w, "us", erase(t, w, "us", `{"prefixes":["person/4/"]}`), "status", "done")
	wantMarks(t, w)
	if sampled, fields := w.QueryInt(t, "us", samples), w.QueryInt(t, "us", "select count(*) from prefs"); sampled != 0 || fields != 1 {
		t.Errorf("the statistics of %d columns have the person, and %d fields are left", sampled, fields)
	}
	balanced(t, w, "us")
}
