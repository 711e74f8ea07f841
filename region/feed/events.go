package feed

import (
	"encoding/json/jsontext"
	"io"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/crdt"
)

// entryEventIDs holds the ids of the server-sent events for one log entry. Each id is a version vector that includes
// the entry. In nonFinalEventID, the entry's sequence number has a leading 0 that means "partly sent". A client that
// resumes from such an id receives the whole entry again.
type entryEventIDs struct{ nonFinalEventID, finalEventID string }

// newEntryEventIDs returns the ids of the server-sent events for entry seq of log. The vector v gives the positions of the
// other logs.
func newEntryEventIDs(v crdt.Vector, log crdt.Origin, seq uint64) entryEventIDs {
	v = v.Clone()
	v[log] = seq
	last, item, digits := v.String(), crdt.Vector{log: seq}.String(), strconv.FormatUint(seq, 10)
	marked := strings.TrimSuffix(item, digits) + "0" + digits
	return entryEventIDs{strings.Trim(strings.Replace(","+last+",", ","+item+",", ","+marked+",", 1), ","), last}
}

// ParseEventID converts the id of the last event that a client received into the position from which its feed resumes. The
// position excludes a log entry whose events were only partly sent. Any version vector is a valid id. Errors wrap
// crdt.ErrVector.
func ParseEventID(id string) (crdt.Vector, error) {
	sent, err := crdt.ParseVector(id)
	if err != nil {
		return nil, err
	}
	for item := range strings.SplitSeq(id, ",") {
		if !strings.HasPrefix(item[strings.LastIndexAny(item, "=.")+1:], "0") {
			continue
		}
		partial, _ := crdt.ParseVector(item) // cannot fail, because the whole id was parsed above
		for log, seq := range partial {
			sent[log] = max(seq, 1) - 1
		}
	}
	return sent, nil
}

// flushThresholdBytes is the buffer size at which events are flushed even though more are ready.
const flushThresholdBytes = 16 << 10

// eventWriter buffers and writes server-sent events. After a write error it writes nothing more.
type eventWriter struct {
	w                  io.Writer
	buf                []byte
	err                error
	heartbeatsAsEvents bool // send heartbeats as named events, for browsers
}

// writeReconnectDelay writes the field that makes a browser reconnect one second after the feed ends.
func (e *eventWriter) writeReconnectDelay() { e.buf = append(e.buf, "retry: 1000\n"...) }

func (e *eventWriter) writeStartEvent(id string, data []byte) {
	e.buf = append(append(e.buf, "event: start\nid: "...), id...)
	e.buf = append(append(append(e.buf, "\ndata: "...), data...), "\n\n"...)
}

// writeHeartbeat writes a heartbeat, which advances the client's last event id.
//
// Firefox and polyfills ignore the id of an event without a data field. With heartbeatsAsEvents, the heartbeat therefore
// gets an empty data field, by which Go clients also recognize it. The field is written as "data" without a colon,
// because simple clients parse every "data:" line as JSON.
func (e *eventWriter) writeHeartbeat(id string) {
	e.buf = append(append(e.buf, ": heartbeat\nid: "...), id...)
	if e.heartbeatsAsEvents {
		e.buf = append(e.buf, "\nevent: heartbeat\ndata"...)
	}
	e.buf = append(e.buf, "\n\n"...)
}

// writeChanges writes one event for each record that an entry has changed.
func (e *eventWriter) writeChanges(changes []change, ids entryEventIDs) {
	for i, c := range changes {
		id := ids.nonFinalEventID
		if i == len(changes)-1 {
			id = ids.finalEventID
		}
		e.buf = append(append(append(e.buf, "id: "...), id...), "\ndata: {\"class\":\""...)
		e.buf = append(append(e.buf, c.Class.String()...), `","key":`...)
		e.buf, _ = jsontext.AppendQuote(e.buf, c.Key) // fails only on invalid UTF-8, which AppendQuote replaces
		if e.buf = append(e.buf, "}\n\n"...); len(e.buf) >= flushThresholdBytes {
			_ = e.flush() // the error is sticky, so the next flush returns it
		}
	}
}

// maxRetainedBufferBytes is the largest buffer capacity that a watcher keeps after a flush.
const maxRetainedBufferBytes = 1 << 10

func (e *eventWriter) flush() error {
	if e.err == nil && len(e.buf) > 0 {
		_, e.err = e.w.Write(e.buf)
	}
	if e.buf = e.buf[:0]; cap(e.buf) > maxRetainedBufferBytes {
		e.buf = nil
	}
	return e.err
}
