package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// operation is a parsed record of the history.
type operation struct {
	*history.Record
	responseVector         crdt.Vector // the version vector of the response; nil unless the operation succeeded
	originalResponseVector crdt.Vector // responseVector before it was corrected for a rollback; nil if uncorrected
	servingLogHead         entryID     // the position of the serving region's own log in responseVector
	expiryNanos            int64       // the expiry that the write sets, in nanoseconds since the history began, or noExpiry
	expiresAt              time.Time   // the expiry that the write sets, as an absolute time; zero if there is none
	mayBePastExpiry        bool        // whether the write may have arrived after its own expiry; see markWritesPastExpiry
	requestBody            requestBody
	responseBody           responseBody
	parentRequest          *atomicRequest // the batch or atomic read that contains the operation, or nil
}

// entryID identifies an entry of a log. Several writes may share one entry.
type entryID struct {
	origin crdt.Origin
	seq    uint64
}

func (o *operation) succeeded() bool      { return o.Outcome == measure.OK }
func (o *operation) isRead() bool         { return o.Kind == workload.Read }
func (o *operation) outcomeUnknown() bool { return o.Outcome == measure.Unknown }
func (o *operation) mayHaveWritten() bool {
	return !o.isRead() && (o.succeeded() || o.outcomeUnknown())
}

// parseHistory returns the operations of h in the order in which they were sent.
func parseHistory(h *history.History) ([]*operation, error) {
	ops := make([]*operation, 0, len(h.Records))
	for i := range h.Records {
		r := &h.Records[i]
		some, err := parseRecord(r, h)
		if err != nil {
			return nil, fmt.Errorf("operation %d of the history: %w", r.Index, err)
		}
		ops = append(ops, some...)
	}
	slices.SortStableFunc(ops, func(a, b *operation) int { return int(a.StartNanos - b.StartNanos) })
	return ops, nil
}

func parseOperation(r *history.Record, h *history.History) (*operation, error) {
	o := &operation{Record: r}
	return o, errors.Join(o.parseBodies(), o.parseExpiry(h.StartedAt))
}

func (o *operation) parseBodies() error {
	if len(o.RequestBody) > 0 && !rulesOf(o.Class).bodyIsUserJSON {
		if err := json.Unmarshal(o.RequestBody, &o.requestBody); err != nil {
			return fmt.Errorf("its argument: %w", err)
		}
	}
	if !o.succeeded() {
		return nil
	}
	if err := json.Unmarshal(o.Response, &o.responseBody); err != nil {
		return fmt.Errorf("its response: %w", err)
	}
	if o.Class == workload.Handle { // the response carries the version vector of the handle's leader, not of the serving region
		return nil
	}
	var err error
	if o.responseVector, err = crdt.ParseVector(o.responseBody.Vector); err != nil {
		return err
	}
	for origin, seq := range o.responseVector { // find the serving region's newest log; for a write, its newest non-empty log
		if origin.Region == o.ServedBy && origin.Epoch >= o.servingLogHead.origin.Epoch && (seq > 0 || !o.producesEvent()) {
			o.servingLogHead = entryID{origin, seq}
		}
	}
	if o.mayHaveWritten() && o.servingLogHead.seq == 0 && o.producesEvent() && o.Expires == "" { // an acknowledged write must be in the log, unless it arrived already expired
		return fmt.Errorf("%s acknowledged a write with the vector %q, which does not cover it", o.ServedBy, o.responseBody.Vector)
	}
	return nil
}

// producesEvent reports whether the write, if acknowledged, certainly added an event to the log. That is uncertain for
// a removal, which may find nothing to remove, and for a write that may have arrived after its own expiry.
func (o *operation) producesEvent() bool {
	idle := rulesOf(o.Class).mayBeNoOp
	return !o.isRead() && !o.mayBePastExpiry && (idle == nil || !idle(o))
}

// mayShowLaterWrites reports whether the response to this write may also reflect writes that were applied after it.
func (o *operation) mayShowLaterWrites() bool {
	return rulesOf(o.Class).mayShowLaterWrites && o.Kind != workload.Delete
}

// isCertainlyInLog reports whether the write is known to be in the serving region's log, at or before servingLogHead.
func (o *operation) isCertainlyInLog() bool { return o.succeeded() && o.producesEvent() }

// happenedAfter reports whether the region that executed this operation had certainly applied the write x before. It is
// false for two writes in the same log entry, because their order is unknown.
func (o *operation) happenedAfter(x *operation) bool {
	if !o.succeeded() || o.servingLogHead == x.servingLogHead || o.responseVector[x.servingLogHead.origin] < x.servingLogHead.seq || !x.isCertainlyInLog() {
		return false
	}
	return !o.mayShowLaterWrites() || o.servingLogHead.origin == x.servingLogHead.origin && x.EndNanos < o.StartNanos || o.minVector()[x.servingLogHead.origin] >= x.servingLogHead.seq
}

// hasObserved reports whether this operation is certainly causally after the write x. Unlike happenedAfter, it can be
// true even if x changed nothing and so has no log entry.
func (o *operation) hasObserved(x *operation) bool {
	return o.happenedAfter(x) || o.succeeded() && x.succeeded() && !o.mayShowLaterWrites() && x.EndNanos < o.StartNanos && o.responseVector.Covers(x.responseVector)
}

// mayHaveObserved reports whether the region that executed this operation may have applied the write x before.
func (o *operation) mayHaveObserved(x *operation) bool {
	switch {
	case o.outcomeUnknown():
		return true
	case x.StartNanos >= o.EndNanos:
		return false
	}
	return !x.isCertainlyInLog() || x.mayShowLaterWrites() || max(o.responseVector[x.servingLogHead.origin], o.originalResponseVector[x.servingLogHead.origin]) >= x.servingLogHead.seq
}
