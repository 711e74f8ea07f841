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
	seen    crdt.Vector // the version vector of the response; nil unless the operation succeeded
	undone  crdt.Vector // the original value of seen, if truncateLog has lowered it
	at      dot         // the head of the serving region's log; for a text edit, possibly after the edit's own entry
	ends    int64       // the expiry that the write sets, in nanoseconds since the history began, or noExpiry
	expires time.Time   // the same expiry as an absolute time; zero if there is none
	delayed bool        // whether the write may have arrived after its own expiry; see markDelayed
	arg     argument
	got     answer
	of      *joint // the batch or atomic read that contains the operation, or nil
}

// entryID identifies an entry of a log. Several writes may share one entry.
type dot struct {
	origin crdt.Origin
	seq    uint64
}

func (o *operation) ok() bool    { return o.Outcome == measure.OK }
func (o *operation) read() bool  { return o.Kind == workload.Read }
func (o *operation) open() bool  { return o.Outcome == measure.Unanswered }
func (o *operation) write() bool { return !o.read() && (o.ok() || o.open()) }

// parseHistory returns the operations of h in the order in which they were sent.
func understand(h *history.History) ([]*operation, error) {
	ops := make([]*operation, 0, len(h.Records))
	for i := range h.Records {
		r := &h.Records[i]
		some, err := understandAll(r, h)
		if err != nil {
			return nil, fmt.Errorf("operation %d of the history: %w", r.Index, err)
		}
		ops = append(ops, some...)
	}
	slices.SortStableFunc(ops, func(a, b *operation) int { return int(a.Start - b.Start) })
	return ops, nil
}

func understandOne(r *history.Record, h *history.History) (*operation, error) {
	o := &operation{Record: r}
	return o, errors.Join(o.parse(), o.parseEnd(h.Started))
}

func (o *operation) parse() error {
	if len(o.Arg) > 0 && !rulesOf(o.Class).opaque {
		if err := json.Unmarshal(o.Arg, &o.arg); err != nil {
			return fmt.Errorf("its argument: %w", err)
		}
	}
	if !o.ok() {
		return nil
	}
	if err := json.Unmarshal(o.Answer, &o.got); err != nil {
		return fmt.Errorf("its response: %w", err)
	}
	if o.Class == workload.Handle { // the response carries the owner's vector, not that of the serving region
		return nil
	}
	var err error
	if o.seen, err = crdt.ParseVector(o.got.Vector); err != nil {
		return err
	}
	for origin, seq := range o.seen { // a log that was begun without a write may have a later epoch
		if origin.Region == o.By && origin.Epoch >= o.at.origin.Epoch && (seq > 0 || !o.certain()) {
			o.at = dot{origin, seq}
		}
	}
	if o.write() && o.at.seq == 0 && o.certain() && o.Expires == "" { // a delayed write with an expiry produces no entry
		return fmt.Errorf("%s acknowledged a write with the vector %q, which does not cover it", o.By, o.got.Vector)
	}
	return nil
}

// producesEvent reports whether the write, if acknowledged, certainly produced an event. A removal may find nothing to
// remove, and a delayed write produces no event.
func (o *operation) certain() bool {
	idle := rulesOf(o.Class).idle
	return !o.read() && !o.delayed && (idle == nil || !idle(o))
}

// mayShowLater reports whether the response may show entries later than the write's own.
func (o *operation) ahead() bool { return rulesOf(o.Class).ahead && o.Kind != workload.Delete }

// isLogged reports whether the write is known to be in an entry at or before o.logHead.
func (o *operation) placed() bool { return o.ok() && o.certain() }

// happenedAfter reports whether the region had certainly applied x when it executed o. It is false for two writes in
// the same entry, whose order is unknown.
func (o *operation) knew(x *operation) bool {
	if !o.ok() || o.at == x.at || o.seen[x.at.origin] < x.at.seq || !x.placed() {
		return false
	}
	return !o.ahead() || o.at.origin == x.at.origin && x.End < o.Start || o.sent()[x.at.origin] >= x.at.seq
}

// observed is like happenedAfter, but also handles an x that may have produced no event.
func (o *operation) saw(x *operation) bool {
	return o.knew(x) || o.ok() && x.ok() && !o.ahead() && x.End < o.Start && o.seen.Covers(x.seen)
}

// mayHaveObserved reports whether the region may have applied x before it executed o.
func (o *operation) mayKnow(x *operation) bool {
	switch {
	case o.open():
		return true
	case x.Start >= o.End:
		return false
	}
	return !x.placed() || x.ahead() || max(o.seen[x.at.origin], o.undone[x.at.origin]) >= x.at.seq
}
