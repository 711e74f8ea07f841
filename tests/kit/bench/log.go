package bench

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

var fixedCommitTime = time.UnixMicro(1_767_323_045_123_456)

// LogGenerator generates the log entries of a region that repeats a fixed sequence of writes.
type LogGenerator struct {
	origin        crdt.Origin
	writes        *WriteSequence
	latestTagDots map[state.Member]crdt.Dot // for each tag, the ID (dot) of the latest event that added it
	lastEntry     *region.Entry
}

func NewLogGenerator(origin crdt.Origin, writes []region.Write) *LogGenerator {
	return &LogGenerator{origin: origin, writes: &WriteSequence{all: writes}, latestTagDots: map[state.Member]crdt.Dot{}, lastEntry: &region.Entry{FirstOrdinal: 1}}
}

// Next returns the next entry, with n events, encoded and decoded as if it had been read from a stream.
func (l *LogGenerator) Next(b *testing.B, n int) *region.Entry {
	b.Helper()
	e := region.Entry{
		Origin: l.origin, Seq: l.lastEntry.Seq + 1, Deps: crdt.Vector{l.origin: l.lastEntry.Seq},
		FirstOrdinal: l.lastEntry.LastOrdinal() + 1, CommittedAt: fixedCommitTime,
	}
	for i, w := range l.writes.NextGroup(n) {
		e.Events = append(e.Events, l.eventForWrite(w, crdt.Dot{Origin: l.origin, Ordinal: e.FirstOrdinal + uint64(i), Seq: e.Seq}))
	}
	e.Encode(nil, l.lastEntry.Checksum)
	decoded, err := region.Decode(e.Payload)
	if err != nil {
		b.Fatal(err)
	}
	l.lastEntry = decoded
	return decoded
}

// eventForWrite converts w to an event at the given log position, with a stamp that wins over all earlier events.
func (l *LogGenerator) eventForWrite(w region.Write, at crdt.Dot) region.Event {
	stamp := crdt.StampAt(fixedCommitTime) + crdt.Stamp(at.Ordinal)
	switch w.Op {
	case region.IncrCounter:
		return region.Event{Kind: region.CounterSet, Key: w.Key, PN: crdt.PN{P: int64(at.Ordinal)}}
	case region.PutProfile:
		return region.Event{Kind: region.ProfilePut, Key: w.Key, Value: w.Value, Stamp: stamp}
	case region.AddTag:
		ev := region.Event{Kind: region.TagAdd, Key: w.Key, Member: w.Member}
		tag := state.Member{Key: w.Key, Name: w.Member}
		if before, ok := l.latestTagDots[tag]; ok {
			ev.Dots = []crdt.Dot{before}
		}
		l.latestTagDots[tag] = at
		return ev
	default:
		f := w.Fields[0]
		return region.Event{Kind: region.PrefSet, Key: w.Key, Member: f.Name, Value: f.Value, Stamp: stamp}
	}
}
