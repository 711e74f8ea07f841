package audit

import (
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/progress"
)

// A region that lost its disks has nothing until it reaches another one: a client that asks it again is promised
// nothing of before. A region that shows as little for another reason breaks its promise.
func TestCheck_PermitsOlderReadsAfterDiskLoss(t *testing.T) {
	const lines = `{"i":1,"session":1,"class":"counter","key":"a","op":"incr","arg":{"by":1},"start":1,"end":2,"outcome":"ok","by":"us","status":200,"answer":{"value":1,"version_vector":"eu=1,us=1"}}
{"i":2,"session":1,"class":"counter","key":"a","op":"read","start":3,"end":4,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"%s"}}`
	for _, shown := range []string{"", "us=0"} {
		for _, lost := range []bool{true, false} {
			state := &FinalState{Vector: crdt.Vector{{Region: "eu", Epoch: 1}: 1}, Epochs: map[string]uint32{"us": 5}, LogMayBeTruncated: func(crdt.Origin) bool { return lost }}
			if accused := checkSessions(t, strings.Replace(lines, "%s", shown, 1), state) > 0; accused == lost {
				t.Errorf("disks lost %t, shown %q: accused %t", lost, shown, accused)
			}
		}
	}
}

// The same if all responses since the loss show an empty log, and so have undone what was shown of it.
func TestCheck_PermitsAnEmptyLog(t *testing.T) {
	const lines = `{"i":1,"session":1,"class":"counter","key":"a","op":"read","start":1,"end":2,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"eu=3,us=2"}}
{"i":2,"session":1,"class":"counter","key":"a","op":"read","start":3,"end":4,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"us=0"}}`
	state := &FinalState{Vector: crdt.Vector{{Region: "eu", Epoch: 1}: 3}, Epochs: map[string]uint32{"us": 5}, LogMayBeTruncated: func(crdt.Origin) bool { return true }}
	if accused := checkSessions(t, lines, state); accused > 0 {
		t.Errorf("%d responses are reported as violations", accused)
	}
}

// An empty database undoes no entry that another region has shown: what depends on that entry still has its cause.
func TestCheck_KeepsEntriesThatPeersHaveShown(t *testing.T) {
	const lines = `{"i":1,"session":1,"class":"counter","key":"a","op":"incr","arg":{"by":1},"start":1,"end":%s,"outcome":"ok","by":"eu","status":200,"answer":{"value":1,"version_vector":"eu=1,us=1"}}
{"i":2,"session":2,"class":"counter","key":"a","op":"read","start":3,"end":4,"outcome":"ok","by":"us","status":200,"answer":{"value":1,"version_vector":"eu=1,us=2"}}
{"i":3,"session":2,"class":"counter","key":"a","op":"read","start":5,"end":6,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"us=0"}}`
	us := crdt.Origin{Region: "us", Epoch: 1}
	for _, end := range []string{"2", "9"} { // eu may acknowledge its write only after the loss
		j := read(t, strings.Replace(lines, "%s", end, 1), &FinalState{Vector: crdt.Vector{us: 2}, Epochs: map[string]uint32{"us": 5}, LogMayBeTruncated: func(log crdt.Origin) bool { return log == us }})
		j.progressBar = progress.Start(io.Discard, "operations", len(j.ops))
		defer j.progressBar.End()
		j.checkSessions()
		if j.checkCausality(); j.causality.NumViolations+j.monotonicReads.NumViolations > 0 {
			t.Errorf("accused of %d effects before their causes, and of %d reads that go back", j.causality.NumViolations, j.monotonicReads.NumViolations)
		}
	}
}

// A region that lost its disks may begin a log, and go on with one that it had begun before.
func TestUnderstand_AWriteIsInALogThatHasEntries(t *testing.T) {
	records := []history.Record{{Class: workload.Counter, Kind: workload.Incr, Outcome: measure.OK, ServedBy: "us", Response: json.RawMessage(`{"version_vector":"us=5.2,us=7.0,eu=9.1"}`)}}
	ops, err := parseHistory(&history.History{Records: records})
	if want := (entryID{crdt.Origin{Region: "us", Epoch: 5}, 2}); err != nil || ops[0].servingLogHead != want {
		t.Errorf("the write is at %v, %v", ops, err)
	}
}

// Entry 2 of us was lost with its disks, and comes back with an older copy of them. Nobody could show it meanwhile.
func TestCheck_PermitsEntriesMissingUntilARestore(t *testing.T) {
	const lines = `{"i":1,"session":1,"class":"counter","key":"a","op":"incr","arg":{"by":1},"start":1,"end":2,"outcome":"ok","by":"us","status":200,"answer":{"value":2,"version_vector":"us=2"}}
{"i":2,"session":2,"class":"counter","key":"a","op":"read","start":3,"end":4,"outcome":"ok","by":"eu","status":200,"answer":{"value":1,"version_vector":"us=%s"}}
{"i":3,"session":2,"class":"counter","key":"a","op":"read","start":5,"end":6,"outcome":"ok","by":"eu","status":200,"answer":{"value":1,"version_vector":"us=1,us=5.1"}}
{"i":4,"session":1,"class":"counter","key":"a","op":"read","min":"us=2","start":7,"end":8,"outcome":"ok","by":"eu","status":200,"answer":{"value":1,"version_vector":"us=1,us=5.1"}}`
	us, next := crdt.Origin{Region: "us", Epoch: 1}, crdt.Origin{Region: "us", Epoch: 5}
	for _, shown := range []string{"1", "2"} { // by eu, before us lost its disks
		state := &FinalState{Vector: crdt.Vector{us: 2, next: 1}, Epochs: map[string]uint32{"us": 5}, LogMayBeTruncated: func(crdt.Origin) bool { return true }}
		if accused := checkSessions(t, strings.Replace(lines, "%s", shown, 1), state) > 0; accused != (shown == "2") {
			t.Errorf("eu had shown entry %s: accused %t", shown, accused)
		}
	}
}

// The same client had sent that entry along, with a read that showed it.
func TestCheck_PermitsMinVectorsFromBeforeARestore(t *testing.T) {
	const lines = `{"i":1,"session":1,"class":"counter","key":"a","op":"read","start":1,"end":2,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"us=2"}}
{"i":2,"session":1,"class":"counter","key":"b","op":"read","min":"us=2","start":3,"end":4,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"us=2"}}
{"i":3,"session":2,"class":"counter","key":"b","op":"read","start":5,"end":6,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"us=1"}}`
	us := crdt.Origin{Region: "us", Epoch: 1}
	state := &FinalState{Vector: crdt.Vector{us: 1}, Epochs: map[string]uint32{"us": 1}, LogMayBeTruncated: func(crdt.Origin) bool { return true }}
	if accused := checkSessions(t, lines, state); accused > 0 {
		t.Errorf("%d responses are reported as violations", accused)
	}
}

// A copy of the disks of us lacks the first increment, and its log goes on with the same number.
func TestCheck_PermitsRolledBackWrites(t *testing.T) {
	const lines = `{"i":1,"session":1,"class":"counter","key":"a","op":"incr","arg":{"by":5},"ack":"%s","start":1,"end":2,"outcome":"ok","by":"us","status":200,"answer":{"value":5,"version_vector":"us=1"}}
{"i":2,"session":2,"class":"counter","key":"a","op":"incr","arg":{"by":2},"start":3,"end":4,"outcome":"ok","by":"us","status":200,"answer":{"value":2,"version_vector":"us=1"}}`
	us := crdt.Origin{Region: "us", Epoch: 1}
	for _, ack := range []string{"local", "peer"} {
		for _, lost := range []bool{true, false} {
			state := &FinalState{
				Regions: []string{"us"}, Vector: crdt.Vector{us: 1}, Epochs: map[string]uint32{"us": 1}, LogMayBeTruncated: func(crdt.Origin) bool { return lost },
				FinalReads: []FinalRead{{Region: "us", Class: workload.Counter, Key: "a", body: responseBody{Value: json.RawMessage("2")}}},
			}
			j := read(t, strings.Replace(lines, "%s", ack, 1), state)
			j.checkFinalState()
			if accused := j.finalStateProperty(workload.Counter).NumViolations > 0; accused != (!lost || ack == "peer") {
				t.Errorf("disks lost %t, acknowledged by %s: accused %t", lost, ack, accused)
			}
		}
	}
}

// A client read entry 2 of us, which a copy of the disks of us lacks. Its log goes on with another entry 2.
func TestCheck_PermitsReadsOfRolledBackWrites(t *testing.T) {
	const lines = `{"i":1,"session":1,"class":"counter","key":"a","op":"read","start":1,"end":2,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"us=2"}}
{"i":2,"session":1,"class":"counter","key":"a","op":"read","start":3,"end":4,"outcome":"ok","by":"us","status":200,"answer":{"value":0,"version_vector":"us=1"}}
{"i":3,"session":2,"class":"counter","key":"a","op":"incr","arg":{"by":1},"start":5,"end":6,"outcome":"ok","by":"us","status":200,"answer":{"value":1,"version_vector":"eu=1,us=2"}}`
	us := crdt.Origin{Region: "us", Epoch: 1}
	for _, epoch := range []uint32{1, 5} { // the log may have ended since
		for _, lost := range []bool{true, false} {
			state := &FinalState{Vector: crdt.Vector{us: 2}, Epochs: map[string]uint32{"us": epoch}, LogMayBeTruncated: func(crdt.Origin) bool { return lost }}
			j := read(t, lines, state)
			j.progressBar = progress.Start(io.Discard, "operations", len(j.ops))
			j.checkSessions()
			j.checkCausality()
			j.progressBar.End()
			if back, causes := j.monotonicReads.NumViolations > 0, j.causality.NumViolations > 0; back == lost || causes == lost {
				t.Errorf("epoch %d, disks lost %t: accused of less than before %t, of an effect before its cause %t", epoch, lost, back, causes)
			}
		}
	}
}

// checkSessions returns how many responses violate monotonic reads.
func checkSessions(t *testing.T, lines string, state *FinalState) int {
	t.Helper()
	j := read(t, lines, state)
	j.progressBar = progress.Start(io.Discard, "operations", len(j.ops))
	defer j.progressBar.End()
	j.checkSessions()
	return j.monotonicReads.NumViolations
}

// read prepares to check the records of a history.
func read(t *testing.T, lines string, state *FinalState) *checker {
	t.Helper()
	h := &history.History{}
	for line := range strings.Lines(lines) {
		var r history.Record
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		h.Records = append(h.Records, r)
	}
	j, err := newChecker(h, state)
	if err != nil {
		t.Fatal(err)
	}
	return j
}
