package audit

import (
	"fmt"
	"net/http"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/linear"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// linearizationTimeout bounds each search for a linearization of one handle's operations.
const linearizationTimeout = 20 * time.Second

// checkHandles checks that the operations on each handle are linearizable and lead to the regions' final state (I10). A
// search that times out is reported as inconclusive.
func (j *checker) checkHandles() {
	if j.finalState.SkipHandleChecks {
		return
	}
	histories := map[string][]porcupine.Operation{}
	cited := map[string][]*operation{}
	for _, o := range j.ops {
		if o.Class != workload.Handle || !o.mayHaveWritten() && !(o.isRead() && o.succeeded()) {
			continue
		}
		op, counts := j.toLinearizabilityOp(o)
		if !counts {
			continue
		}
		j.handleLinearizability.countChecked(o)
		histories[o.Key] = append(histories[o.Key], op)
		cited[o.Key] = append(cited[o.Key], o)
	}
	for _, a := range j.finalState.FinalReads {
		if a.Class == workload.Handle {
			histories[a.Key] = append(histories[a.Key], a.toPorcupineOp())
		}
	}
	for key, h := range histories {
		switch linear.Check(h, j.linearizationTimeout) {
		case porcupine.Illegal:
			j.handleLinearizability.addViolation(fmt.Sprintf("handle %s: no order of its %d operations explains their responses, and what the regions show: %s", key, len(cited[key]), j.finalState.describeRecord(workload.Handle, key)), cited[key]...)
		case porcupine.Unknown:
			j.handleLinearizability.addInconclusive(fmt.Sprintf("handle %s: two searches of %v found no order of its %d operations", key, j.linearizationTimeout, len(cited[key])))
		}
	}
}

// toLinearizabilityOp converts a claim, release or read of a handle to an operation of the linearizability model. It
// returns false if the operation must be left out of the check.
func (j *checker) toLinearizabilityOp(o *operation) (porcupine.Operation, bool) {
	op, entryLost := o.toPorcupineOp(), j.dependsOnLostEntry(o)
	switch {
	case o.isInBatch() && o.parentRequest.request.Outcome == measure.Refused:
		if o.Kind == workload.ClaimHandle && o.Status == http.StatusConflict { // a batch gets 409 whoever holds the handle, so model the refusal as a read of the holder
			op.Input, op.Output = linear.Request{}, linear.Response{Status: http.StatusOK, Holder: o.responseBody.handleHolder()}
		}
		return op, !entryLost
	case o.isInBatch() && (entryLost || o.outcomeUnknown()): // the response is missing or unreliable, so the final state shows whether the batch took effect
		op.Output, op.Return = linear.Response{Status: http.StatusOK}, finalReadTime-1
		if o.Kind == workload.ClaimHandle {
			op.Output = linear.Response{Status: http.StatusCreated, Holder: o.requestBody.Claimant}
		}
		return op, j.appliedBatches[o.parentRequest]
	case entryLost:
		op.Output, op.Return = linear.Response{}, linear.PendingReturnTime // treat the outcome as unknown
		return op, !o.isRead() && o.Status != http.StatusConflict
	}
	return op, true
}

// dependsOnLostEntry reports whether the response to a handle request relies on a log entry lost with a disk. Only
// deployments with a witness permit such a loss, because the witness votes but stores no copy of the data.
func (j *checker) dependsOnLostEntry(o *operation) bool {
	if !j.finalState.HasWitness {
		return false
	}
	shown, _ := crdt.ParseVector(o.responseBody.Vector) // the version vector of the region that leads the handle
	for log, end := range j.lastSurvivingSeqs {
		if shown[log] > end {
			return true
		}
	}
	return false
}

// finalReadTime is the model time at which the final state is read. Only operations of unknown outcome return later.
const finalReadTime = linear.PendingReturnTime / 2

func toLinearizabilityKind(k workload.OpKind) linear.OpKind {
	switch k {
	case workload.ClaimHandle:
		return linear.Claim
	case workload.ReleaseHandle:
		return linear.Release
	}
	return linear.Read
}

func (o *operation) toPorcupineOp() porcupine.Operation {
	op := porcupine.Operation{
		Input: linear.Request{Kind: toLinearizabilityKind(o.Kind), Claimant: o.requestBody.Claimant}, Output: linear.Response{Status: o.Status, Holder: o.responseBody.handleHolder()},
		Call: o.StartNanos, Return: o.EndNanos,
	}
	if o.outcomeUnknown() {
		op.Output, op.Return = linear.Response{}, linear.PendingReturnTime
	}
	return op
}

func (a *FinalRead) toPorcupineOp() porcupine.Operation {
	return porcupine.Operation{
		Input: linear.Request{}, Output: linear.Response{Status: a.Status, Holder: a.body.handleHolder()},
		Call: finalReadTime, Return: finalReadTime + 1,
	}
}

func (a *responseBody) handleHolder() string {
	if a.Claimant == nil {
		return ""
	}
	return *a.Claimant
}
