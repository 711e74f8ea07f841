package audit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
)

// Region us has acknowledged two writes of one class, and the second is gone. Only its ledger shows whether it has lost
// its disks, which would permit that.
func TestCheck_InfersDiskLossFromAnyClass(t *testing.T) {
	const line = `{"i":%d,"session":1,"class":%q,"key":"a",%s,"start":%[1]d,"end":%[1]d,"outcome":"ok","by":"us","status":200,"answer":{"version_vector":"us=%[1]d"}}` + "\n"
	us := crdt.Origin{Region: "us", Epoch: 1}
	for class, write := range map[string]string{
		"counter": `"op":"incr","arg":{"by":1}`,
		"profile": `"op":"put","arg":{"name":"x"}`,
		"prefs":   `"op":"patch","arg":{"theme":"x"}`,
	} {
		for name, c := range map[string]struct {
			epoch         uint32
			survivors     uint64
			committed     int64
			wantLostCount int
		}{
			"the ledger is empty":                {5, 1, 0, 1},
			"the whole log is gone":              {5, 0, 0, 2},
			"the ledger counts both writes":      {5, 1, 2, 0},
			"the ledger counts the first write":  {5, 1, 1, 0},
			"the region still writes to the log": {1, 1, 0, 0},
		} {
			j := read(t, fmt.Sprintf(line, 1, class, write)+fmt.Sprintf(line, 2, class, write), &FinalState{
				Regions: []string{"us"}, Vector: crdt.Vector{us: c.survivors}, Epochs: map[string]uint32{"us": c.epoch},
				Ledgers: history.LedgersByRegion{"us": {{Class: class, Origin: us.String(), Committed: c.committed}}},
			})
			if j.checkLostWrites(); len(j.lostWrites) != c.wantLostCount {
				t.Errorf("%s, %s: %d writes count as lost with the disks, want %d", class, name, len(j.lostWrites), c.wantLostCount)
			}
		}
	}
}

// A region that still counts the writes of an earlier log has its disks, and may not lose a later log.
func TestCheck_InfersNoDiskLossWhileEarlierCountsRemain(t *testing.T) {
	const line = `{"i":1,"session":1,"class":"counter","key":"a","op":"incr","arg":{"by":1},"start":1,"end":2,"outcome":"ok","by":"us","status":200,"answer":{"version_vector":"us=1,us=3.1"}}`
	j := read(t, line, &FinalState{
		Regions: []string{"us"}, Vector: crdt.Vector{{Region: "us", Epoch: 1}: 1}, Epochs: map[string]uint32{"us": 5},
		Ledgers: history.LedgersByRegion{"us": {{Class: "counter", Origin: "us", Committed: 1}}},
	})
	if written := j.ops[0].servingLogHead.origin; written.Epoch != 3 || len(j.lastSurvivingSeqs) > 0 {
		t.Errorf("after a write to %v, the logs %v count as lost", written, j.lastSurvivingSeqs)
	}
}

// A decrement that was lost with disks may count or not, which would hide a planted increment.
func TestPlantedFaults_AvoidRecordsWithLostWrites(t *testing.T) {
	sc, err := parseTestCases(`ann us counter incr {"by":1} -> us=1
ann us counter decr {"by":10} -> us=2
end counter -> {"value":1}`)[0].build()
	if err != nil {
		t.Fatal(err)
	}
	sc.state.Vector, sc.state.Epochs, sc.state.Ledgers = crdt.Vector{{Region: "us", Epoch: 1}: 1}, map[string]uint32{"us": 2}, nil
	sc.state.Vector[crdt.Origin{Region: "us", Epoch: 2}] = 1
	sc.state.LogMayBeTruncated = func(crdt.Origin) bool { return true }
	if err := CheckDetectsPlantedFaults(&sc.history, &sc.state); err == nil || !strings.Contains(err.Error(), "no key is fit") {
		t.Errorf("got %v, want that the only counter is unsuitable", err)
	}
}
