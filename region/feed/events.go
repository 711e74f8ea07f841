package feed

import (
	"io"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/pangea-db/pangea/crdt"
)

// ids are those of an entry's events. Both are the same vector, which covers the entry, and so is a minimum for reads. A watcher
// must not resume beyond an entry of which it has only some events: so all but the last have a 0 before the entry's number.
type ids struct{ partial, last string }

// idsOf returns the ids of entry seq of a log, after which v is applied.
func idsOf(v crdt.Vector, log crdt.Origin, seq uint64) ids {
	v = v.Clone()
	v[log] = seq
	last, item, digits := v.String(), crdt.Vector{log: seq}.String(), strconv.FormatUint(seq, 10)
	marked := strings.TrimSuffix(item, digits) + "0" + digits
	return ids{strings.Trim(strings.Replace(","+last+",", ","+item+",", ","+marked+",", 1), ","), last}
}

// ParseID returns the entries that were told completely up to the event with that id. Any vector is an id. Its errors wrap
// crdt.ErrVector.
func ParseID(id string) (crdt.Vector, error) {
	told, err := crdt.ParseVector(id)
	if err != nil {
		return nil, err
	}
	for item := range strings.SplitSeq(id, ",") {
		if !strings.HasPrefix(item[strings.LastIndexAny(item, "=.")+1:], "0") {
			continue
		}
		partial, _ := crdt.ParseVector(item) // it was read above
		for log, seq := range partial {
			told[log] = max(seq, 1) - 1
		}
	}
	return told, nil
}

// sendAt is the size from which text is sent although more is ready.
const sendAt = 16 << 10

// events writes server-sent events. After an error it writes nothing.
type events struct {
	to    io.Writer
	text  []byte
	err   error
	named bool // see heartbeat
}

// begin tells a browser to connect again a second after the feed has ended.
func (e *events) begin() { e.text = append(e.text, "retry: 1000\n"...) }

func (e *events) start(id string, data []byte) {
	e.text = append(append(e.text, "event: start\nid: "...), id...)
	e.text = append(append(append(e.text, "\ndata: "...), data...), "\n\n"...)
}

// heartbeat advances the reader's last id. Firefox and polyfills ignore the id of an event without a data field, so a named
// heartbeat has one. The field is empty, because Go clients recognize a heartbeat by that. It has no colon, which the standard
// allows, because simple readers parse each line that begins with "data:" as JSON.
func (e *events) heartbeat(id string) {
	e.text = append(append(e.text, ": heartbeat\nid: "...), id...)
	if e.named {
		e.text = append(e.text, "\nevent: heartbeat\ndata"...)
	}
	e.text = append(e.text, "\n\n"...)
}

// entry tells the changes by one entry.
func (e *events) entry(changes []change, ids ids) {
	for i, c := range changes {
		id := ids.partial
		if i == len(changes)-1 {
			id = ids.last
		}
		e.text = append(append(append(e.text, "id: "...), id...), "\ndata: {\"class\":\""...)
		e.text = append(append(e.text, c.Class.String()...), `","key":`...)
		e.text, _ = jsontext.AppendQuote(e.text, c.Key) // the error is invalid UTF-8, which it replaces
		if e.text = append(e.text, "}\n\n"...); len(e.text) >= sendAt {
			_ = e.send() // the next call returns the error too
		}
	}
}

// keptText is the size up to which a watcher keeps its buffer.
const keptText = 1 << 10

func (e *events) send() error {
	if e.err == nil && len(e.text) > 0 {
		_, e.err = e.to.Write(e.text)
	}
	if e.text = e.text[:0]; cap(e.text) > keptText {
		e.text = nil
	}
	return e.err
}
