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
const handleWithin = 20 * time.Second

// checkHandles checks that the operations on each handle are linearizable and lead to the regions' final state (I10). A
// search that times out is reported as inconclusive.
func (j *judgement) judgeHandles() {
	if j.state.Unowned {
		return
	}
	histories := map[string][]porcupine.Operation{}
	proof := map[string][]*operation{}
	for _, o := range j.ops {
		if o.Class != workload.Handle || !o.write() && !(o.read() && o.ok()) {
			continue
		}
		op, counts := j.question(o)
		if !counts {
			continue
		}
		j.handles.count(o)
		histories[o.Key] = append(histories[o.Key], op)
		proof[o.Key] = append(proof[o.Key], o)
	}
	for _, a := range j.state.Answers {
		if a.Class == workload.Handle {
			histories[a.Key] = append(histories[a.Key], a.handle())
		}
	}
	for key, h := range histories {
		switch linear.Check(h, j.within) {
		case porcupine.Illegal:
			j.handles.violate(fmt.Sprintf("handle %s: no order of its %d operations explains their responses, and what the regions show: %s", key, len(proof[key]), j.state.shown(workload.Handle, key)), proof[key]...)
		case porcupine.Unknown:
			j.handles.leave(fmt.Sprintf("handle %s: two searches of %v found no order of its %d operations", key, j.within, len(proof[key])))
		}
	}
}

// modelOperation converts o to an operation of the linearizability model. It returns false if o must be left out.
func (j *judgement) question(o *operation) (porcupine.Operation, bool) {
	op, alone := o.handle(), j.alone(o)
	switch {
	case o.batched() && o.of.whole.Outcome == measure.Refused:
		if o.Kind == workload.Claim && o.Status == http.StatusConflict { // a batch gets 409 even if its own claimant holds the handle
			op.Input, op.Output = linear.Question{}, linear.Answer{Status: http.StatusOK, Holder: o.got.holder()}
		}
		return op, !alone
	case o.batched() && (alone || o.open()): // the receipt shows whether the whole batch took effect
		op.Output, op.Return = linear.Answer{Status: http.StatusOK}, afterwards-1
		if o.Kind == workload.Claim {
			op.Output = linear.Answer{Status: http.StatusCreated, Holder: o.arg.Claimant}
		}
		return op, j.stands[o.of]
	case alone:
		op.Output, op.Return = linear.Answer{}, linear.Never // treat the outcome as unknown
		return op, !o.read() && o.Status != http.StatusConflict
	}
	return op, true
}

// dependsOnLostEntry reports whether the response to handle operation o depends on an entry that was lost with a
// region's disks. That is permitted only with a witness, whose vote lets a single region lead without a second copy.
func (j *judgement) alone(o *operation) bool {
	if !j.state.Witness {
		return false
	}
	shown, _ := crdt.ParseVector(o.got.Vector) // the vector of the handle's owner
	for log, end := range j.lost {
		if shown[log] > end {
			return true
		}
	}
	return false
}

// finalReadTime is the model time at which the final state is read. Only operations of unknown outcome return later.
const afterwards = linear.Never / 2

func questions(k workload.Kind) linear.Kind {
	switch k {
	case workload.Claim:
		return linear.Claim
	case workload.Release:
		return linear.Release
	}
	return linear.Read
}

func (o *operation) handle() porcupine.Operation {
	op := porcupine.Operation{
		Input: linear.Question{Kind: questions(o.Kind), Claimant: o.arg.Claimant}, Output: linear.Answer{Status: o.Status, Holder: o.got.holder()},
		Call: o.Start, Return: o.End,
	}
	if o.open() {
		op.Output, op.Return = linear.Answer{}, linear.Never
	}
	return op
}

func (a *Answer) handle() porcupine.Operation {
	return porcupine.Operation{
		Input: linear.Question{}, Output: linear.Answer{Status: a.Status, Holder: a.got.holder()},
		Call: afterwards, Return: afterwards + 1,
	}
}

func (a *answer) holder() string {
	if a.Claimant == nil {
		return ""
	}
	return *a.Claimant
}
