//go:build size

package size

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/pangea-db/pangea/lab/population"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// hasUsers reports whether an earlier run has imported the users into a kept world.
func (w *world) hasUsers() bool {
	imported, _ := os.ReadFile(filepath.Join(w.root, markerFile))
	return string(imported) == strconv.Itoa(w.users)
}

func (w *world) importUsers(t *testing.T) {
	for _, table := range population.Tables() {
		cmd := w.pangea(t)
		w.checkExit(t, cmd, table.Import(cmd, w.users))
	}
	w.awaitReplication(t)
	must(t, os.WriteFile(filepath.Join(w.root, markerFile), []byte(strconv.Itoa(w.users)), 0o644))
}

func (w *world) export(t *testing.T) {
	cmd := w.pangea(t, "export")
	cmd.Stdout = nil
	out, err := cmd.StdoutPipe()
	must(t, errors.Join(err, cmd.Start()))
	records := map[string]int{}
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if class, _, ok := bytes.Cut(lines.Bytes(), []byte(`","key":"user`)); ok {
			records[string(bytes.TrimPrefix(class, []byte(`{"class":"`)))]++
		}
	}
	must(t, lines.Err())
	w.checkExit(t, cmd, cmd.Wait())
	for _, table := range population.Tables() {
		if records[table.Class] != w.users {
			t.Errorf("the export has %d %s records of %d users", records[table.Class], table.Class, w.users)
		}
	}
}

// erase adds a user, and erases that user. It ends when all regions have deleted the records: what remains is a wait for
// the logs to age, which does not depend on the size.
func (w *world) erase(t *testing.T) {
	key := population.Key(0)
	records := [][]string{{"prefs", key, `{"city":"city0"}`}, {"counter", key, "1"}, {"tags", key, "user:1"}, {"handle", "user0", key}}
	for _, record := range records {
		w.run(t, append([]string{"put"}, record...)...)
	}
	w.awaitReplication(t)
	cmd := w.pangea(t, "erase", key, key+"/", "--json") // The prefix selects the handles that the user has claimed.
	cmd.Stdout = nil
	printed, err := cmd.Output()
	w.checkExit(t, cmd, err)
	var erasures []region.ErasureStatus
	must(t, json.Unmarshal(printed, &erasures))
	erasure := erasures[0]
	if want := (region.ErasureMatchCounts{Records: 3, Handles: 1}); erasure.Matched == nil || *erasure.Matched != want {
		t.Errorf("the erasure matched %+v, want %+v", erasure.Matched, want)
	}
	w.await(t, "all regions have deleted the records", func() bool {
		must(t, w.regions["us"].Get("/erasures/"+erasure.ID, &erasure))
		return erasure.Stage != "deleting"
	})
	for name := range w.regions {
		for _, record := range records {
			cmd := w.pangea(t, "list", record[0], record[1], "--address", name)
			cmd.Stdout = nil
			if left, err := cmd.Output(); err != nil || len(left) > 0 {
				t.Errorf("%s lists %s after the erasure, with error %v", name, left, err)
			}
		}
	}
}

// indexesOn returns an index of the users' prefs for each field.
func indexesOn(t *testing.T, fields ...string) (indexes topology.Indexes) {
	for _, field := range fields {
		definition, err := index.Define("by_"+field, "prefs", "user:", []string{field})
		must(t, err)
		indexes = append(indexes, definition)
	}
	return indexes
}

// addIndex builds an index in all regions at once. It is removed after the measurement.
func (w *world) addIndex(t *testing.T) {
	declare := func(fields ...string) {
		stacktest.EditTopology(t, w.root, func(top *topology.Topology) { top.Indexes = indexesOn(t, fields...) })
		w.run(t, "up")
	}
	t.Cleanup(func() { declare("city") })
	declare("city", "email")
	showedProgress := false
	for name := range w.regions {
		showedProgress = w.awaitIndex(t, name, "by_email") || showedProgress
	}
	if !showedProgress && w.isLarge() {
		t.Error("no region has shown the progress of the build")
	}
}

// awaitIndex waits until a region has built an index, and checks that it has an entry for each user. It reports
// whether the region showed a progress between 10 and 99 % meanwhile.
func (w *world) awaitIndex(t *testing.T, regionName, indexName string) (showedProgress bool) {
	logged := 0
	w.await(t, fmt.Sprintf("%s has built %s", regionName, indexName), func() bool {
		return slices.ContainsFunc(w.status(regionName).Indexes, func(ix region.IndexStatus) bool {
			if ix.Name == indexName && ix.Percent >= logged+10 && ix.Percent < 100 {
				logged = ix.Percent
				t.Logf("%s has built %d %% of %s", regionName, ix.Percent, indexName)
			}
			return ix.Name == indexName && ix.State == "ready"
		})
	})
	var found struct {
		Count int `json:"count"`
	}
	if must(t, w.regions[regionName].Get("/index/"+indexName+"?count=true", &found)); found.Count != w.users {
		t.Errorf("%s counts %d entries of %s, want %d", regionName, found.Count, indexName, w.users)
	}
	return logged > 0
}
