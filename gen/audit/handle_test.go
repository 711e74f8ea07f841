package audit

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// Forty claims that may have happened in any order, and a holder who is none of the
// claimants: there are 2^40 sets of them to try, and no time for that.
func TestCheck_AnInconclusiveHandleIsNoViolation(t *testing.T) {
	j := &checker{header: &history.Header{}, finalState: &FinalState{}, linearizationTimeout: time.Millisecond}
	j.initProperties()
	line := history.Record{Class: workload.Handle, Key: "h", Kind: workload.ClaimHandle, StartNanos: 1, EndNanos: 2, Outcome: measure.Unknown}
	for i := range 40 {
		j.ops = append(j.ops, &operation{Record: &line, requestBody: requestBody{Claimant: fmt.Sprint("user:", i)}})
	}
	holder, read := "nobody", history.Record{Class: workload.Handle, Key: "h", StartNanos: 3, EndNanos: 4, Outcome: measure.OK, Status: 200}
	j.ops = append(j.ops, &operation{Record: &read, responseBody: responseBody{Claimant: &holder}})
	j.checkHandles()
	report := j.buildReport()
	if report.NumViolations() != 0 || report.NumInconclusive() != 1 {
		t.Errorf("%d violations, %d inconclusive, want 0 and 1", report.NumViolations(), report.NumInconclusive())
	}
	if err := report.Err(); err == nil || !strings.HasPrefix(err.Error(), "inconclusive: ") {
		t.Errorf("got %v, want that it is inconclusive", err)
	}
	var text strings.Builder
	report.Print(&text)
	if got := text.String(); strings.Contains(got, "PASSED") || !strings.Contains(got, "inconclusive: handle h") {
		t.Errorf("the report says:\n%s", got)
	}
	j.handleLinearizability.addViolation("another handle is wrong")
	if err := j.buildReport().Err(); err == nil || !strings.Contains(err.Error(), "inconsistent") {
		t.Errorf("with a violation: got %v, want that said", err)
	}
}

// A region that leads with only the witness's vote may lose decisions with its disks. A majority of regions may not.
func TestCheck_DecisionsOfASoleLeader(t *testing.T) {
	log := crdt.Origin{Region: "eu", Epoch: 1}
	claim := func(claimant string, at int64, seq uint64) *operation {
		return &operation{
			Record:      &history.Record{Class: workload.Handle, Key: "h", Kind: workload.ClaimHandle, StartNanos: at, EndNanos: at + 1, Outcome: measure.OK, Status: 201},
			requestBody: requestBody{Claimant: claimant}, responseBody: responseBody{Claimant: &claimant, Vector: crdt.Vector{log: seq}.String()},
		}
	}
	lost := claim("user:1", 1, 8)
	for _, witness := range []bool{true, false} {
		j := &checker{header: &history.Header{}, finalState: &FinalState{HasWitness: witness}, linearizationTimeout: time.Second, lastSurvivingSeqs: crdt.Vector{log: 7}}
		j.initProperties()
		j.ops = []*operation{lost, claim("user:2", 3, 5)}
		j.checkHandles()
		if got := j.buildReport().NumViolations() == 0; got != witness {
			t.Errorf("with a witness: %t, it is permitted: %t", witness, got)
		}
		j.ops = []*operation{claim("user:2", 3, 5), claim("user:3", 5, 6), lost}
		if j.checkHandles(); j.buildReport().NumViolations() == 0 {
			t.Error("two claimants, whose claims have survived, are permitted because of a lost one")
		}
	}
}

// The holder is one of forty claimants who got no response. Porcupine alone times out.
func TestCheck_LinearizesManyClaimsOfUnknownOutcome(t *testing.T) {
	t.Parallel()
	j := &checker{header: &history.Header{}, finalState: &FinalState{}, linearizationTimeout: 500 * time.Millisecond}
	j.initProperties()
	for i := range int64(40) {
		claim := history.Record{Class: workload.Handle, Key: "h", Kind: workload.ClaimHandle, StartNanos: i, EndNanos: i + 1, Outcome: measure.Unknown}
		j.ops = append(j.ops, &operation{Record: &claim, requestBody: requestBody{Claimant: fmt.Sprint("user:", i)}})
	}
	holder, read := "user:7", history.Record{Class: workload.Handle, Key: "h", StartNanos: 50, EndNanos: 51, Outcome: measure.OK, Status: 200}
	j.ops = append(j.ops, &operation{Record: &read, responseBody: responseBody{Claimant: &holder}})
	j.checkHandles()
	if report := j.buildReport(); report.NumViolations() != 0 || report.NumInconclusive() != 0 {
		t.Errorf("%d violations, %d inconclusive, want none", report.NumViolations(), report.NumInconclusive())
	}
}
