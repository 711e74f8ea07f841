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

// operation is a line of the history, understood.
type operation struct {
	*history.Record
	seen    crdt.Vector // what the answer claims to show; nil unless it is good
	undone  crdt.Vector // seen as it was answered, if undo has lowered it
	at      dot         // where the log of the region was that answered; of an edit of a text, maybe later than its own entry
	ends    int64       // when it has the record end, in the time of the history; never if it does not
	expires time.Time   // the same as it was sent; zero for never
	delayed bool        // see markDelayed
	arg     argument
	got     answer
	of      *joint // that it is a line of; nil if it was sent alone
}

// dot is a place in a log: an entry, which several writes may share.
type dot struct {
	origin crdt.Origin
	seq    uint64
}

func (o *operation) ok() bool    { return o.Outcome == measure.OK }
func (o *operation) read() bool  { return o.Kind == workload.Read }
func (o *operation) open() bool  { return o.Outcome == measure.Unanswered }
func (o *operation) write() bool { return !o.read() && (o.ok() || o.open()) }

// understand reads the records, in the order in which they were sent.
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
		return fmt.Errorf("its answer: %w", err)
	}
	if o.Class == workload.Handle { // whose vector is the owner's, and proves nothing here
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
	if o.write() && o.at.seq == 0 && o.certain() && o.Expires == "" { // one with an expiry may have been delayed
		return fmt.Errorf("%s answered a write with the vector %q, in which it is not", o.By, o.got.Vector)
	}
	return nil
}

// certain reports whether a write made an event if it was acknowledged: a removal of what is
// not there makes none, nor does a delayed write.
func (o *operation) certain() bool {
	idle := rulesOf(o.Class).idle
	return !o.read() && !o.delayed && (idle == nil || !idle(o))
}

// ahead reports whether the answer may show later entries than that of the write.
func (o *operation) ahead() bool { return rulesOf(o.Class).ahead && o.Kind != workload.Delete }

// placed reports whether the write is known to be in an entry up to o.at.
func (o *operation) placed() bool { return o.ok() && o.certain() }

// knew reports whether o was certainly made where x had been applied. Of two writes in one entry, nobody can tell which came first.
func (o *operation) knew(x *operation) bool {
	if !o.ok() || o.at == x.at || o.seen[x.at.origin] < x.at.seq || !x.placed() {
		return false
	}
	return !o.ahead() || o.at.origin == x.at.origin && x.End < o.Start || o.sent()[x.at.origin] >= x.at.seq
}

// saw is knew, also of an x that may have made no event.
func (o *operation) saw(x *operation) bool {
	return o.knew(x) || o.ok() && x.ok() && !o.ahead() && x.End < o.Start && o.seen.Covers(x.seen)
}

// mayKnow reports whether o may have been made where x had been applied.
func (o *operation) mayKnow(x *operation) bool {
	switch {
	case o.open():
		return true
	case x.Start >= o.End:
		return false
	}
	return !x.placed() || x.ahead() || max(o.seen[x.at.origin], o.undone[x.at.origin]) >= x.at.seq
}
