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

// handleWithin bounds each search for an order of the operations of one handle.
const handleWithin = 20 * time.Second

// judgeHandles looks for an order of the operations of each handle in which one owner could
// have answered them, one after the other, and that the regions' state is the end of.
// A search that takes too long decides nothing.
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
			j.handles.violate(fmt.Sprintf("handle %s: no order of its %d operations explains their answers, and what the regions show: %s", key, len(proof[key]), j.state.shown(workload.Handle, key)), proof[key]...)
		case porcupine.Unknown:
			j.handles.leave(fmt.Sprintf("handle %s: two searches of %v found no order of its %d operations", key, j.within, len(proof[key])))
		}
	}
}

// question returns an operation as a part of the history of its handle; false if it is none.
func (j *judgement) question(o *operation) (porcupine.Operation, bool) {
	op, alone := o.handle(), j.alone(o)
	switch {
	case o.batched() && o.of.whole.Outcome == measure.Refused:
		if o.Kind == workload.Claim && o.Status == http.StatusConflict { // also of its own claimant
			op.Input, op.Output = linear.Question{}, linear.Answer{Status: http.StatusOK, Holder: o.got.holder()}
		}
		return op, !alone
	case o.batched() && (alone || o.open()): // its receipt tells: it has had its whole effect, or none
		op.Output, op.Return = linear.Answer{Status: http.StatusOK}, afterwards-1
		if o.Kind == workload.Claim {
			op.Output = linear.Answer{Status: http.StatusCreated, Holder: o.arg.Claimant}
		}
		return op, j.stands[o.of]
	case alone:
		op.Output, op.Return = linear.Answer{}, linear.Never // as if it were unanswered
		return op, !o.read() && o.Status != http.StatusConflict
	}
	return op, true
}

// alone reports whether an answer about a handle rests on what a region has lost with its disks. By the vote of a witness it
// may have decided alone.
func (j *judgement) alone(o *operation) bool {
	if !j.state.Witness {
		return false
	}
	shown, _ := crdt.ParseVector(o.got.Vector) // that of the region that decided
	for log, end := range j.lost {
		if shown[log] > end {
			return true
		}
	}
	return false
}

// An open claim returns after all else, the regions' state included.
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
