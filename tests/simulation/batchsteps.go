package simulation

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

// parseBatch parses "GROUP RECEIPT [opens=USER] [closes=USER] [edits] [doomed]"; see workload.BatchSpec.
func parseBatch(words []string) workload.Op {
	d := workload.BatchSpec{Group: workload.RecordGroupKey(words[0]), UniqueTag: words[1]}
	for _, char := range []byte(d.UniqueTag) {
		d.CounterIncrement = 1 + (d.CounterIncrement*31+int64(char))%1000
	}
	for _, word := range words[2:] {
		switch option, user, _ := strings.Cut(word, "="); option {
		case "opens":
			d.UserToCreate = user
		case "closes":
			d.UserToDelete = user
		case "edits":
			d.EditsText = true
		case "doomed":
			d.MustFail = true
		default:
			panic("a batch has no option " + word)
		}
	}
	return d.BuildOp()
}

// setAtomicRequest makes the request send op, which is an atomic batch or a multi-record read.
func (q *clientRequest) setAtomicRequest(op workload.Op) {
	q.class, q.kind, q.key, q.request, q.atomicRequest = op.Class, op.Kind, op.Key, op.Request, op
}

// retryBatch resends a batch to the next region if the batch claims handles (unique names) and its recorded outcome is
// unknown.
func (w *World) retryBatch(c *client, r *history.Record, q clientRequest) {
	again, is := q.atomicRequest.CopyBatchForRetry()
	if !is || r.Outcome != measure.Unknown {
		return
	}
	var regions []string
	w.withLock(func() { regions = w.regions() })
	q.setAtomicRequest(again)
	q.timeout = requestTimeout
	w.sendAndRecord(c, regions[(slices.Index(regions, r.Target)+1)%len(regions)], q)
}

// batchUsesHandles reports whether r is a batch that claims or releases handles.
func batchUsesHandles(r *history.Record) bool {
	return slices.ContainsFunc(r.BatchLines, workload.BatchLine.UsesHandle)
}

// checkNoReservations checks that no batch has left a handle (unique name) reserved, by reading each from its leader.
// The check is skipped if a region is permanently lost and has not been force-removed.
func (w *World) checkNoReservations() error {
	if len(w.regions()) < max(1, len(parseTopologyArgs(w.latestTopologyArgs).Regions)) || w.lacksQuorum(w.regions()[0]) {
		return nil
	}
	at := w.regions()[0]
	asked := map[string]bool{}
	for _, r := range slices.Clone(w.recorder.records) {
		for _, l := range r.BatchLines {
			if !l.UsesHandle() || asked[l.Key] {
				continue
			}
			asked[l.Key] = true
			if err := w.retryUntilServed("last", at, "read handle "+l.Key); err != nil {
				return err
			}
		}
	}
	return nil
}

// handleWriteID identifies one claim or release of a handle.
type handleWriteID struct {
	name  string
	stamp crdt.Stamp
}

// batchTriggerEvents returns a trigger event for each step of a two-phase commit in the log entry. The events are
// "reserves" (prepare), "gives" (commit) and "yields" (abort).
func (w *World) batchTriggerEvents(e *region.Entry) (events []string) {
	settles := "yields"
	if slices.ContainsFunc(e.Events, func(ev region.Event) bool { return ev.Kind == region.TagAdd }) {
		settles = "gives"
	}
	for _, ev := range e.Events {
		switch {
		case ev.Kind == region.HandleReserve:
			events, w.expectedReservationOutcomes[handleWriteID{ev.Key, ev.Stamp + 1}] = append(events, "reserves"), true
		case ev.Kind == region.HandleSet && w.expectedReservationOutcomes[handleWriteID{ev.Key, ev.Stamp}]:
			events = append(events, settles)
		}
	}
	return events
}
