package region

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/wire"
)

// A deletion event is encoded as its class, its stamp, an "expired" flag, and the list of deleted counter totals. If
// Event.UsesGenerationFormat is set, an optional crdt.ExpiryRank follows.
//
// An expiry event is encoded as its class, its stamp and a nullable value.

func (ev *Event) appendDeletion(b []byte, originTable []crdt.Origin) []byte {
	b = binary.AppendVarint(append(b, byte(ev.RecordClass)), int64(ev.Stamp))
	if b = append(b, 0); ev.Expired {
		b[len(b)-1] = 1
	}
	b = binary.AppendUvarint(b, uint64(len(ev.DeletedShares)))
	for _, o := range slices.SortedFunc(maps.Keys(ev.DeletedShares), crdt.Origin.Compare) {
		b = binary.AppendUvarint(appendOriginIndex(b, o, originTable), uint64(ev.DeletedShares[o].P))
		b = binary.AppendUvarint(b, uint64(ev.DeletedShares[o].N))
	}
	if ev.UsesGenerationFormat {
		return appendExpiryRank(b, ev.ExpiryRank, originTable)
	}
	return b
}

func appendExpiryRank(b []byte, s *crdt.ExpiryRank, originTable []crdt.Origin) []byte {
	if s == nil {
		return append(b, 0)
	}
	b = binary.AppendUvarint(binary.AppendVarint(append(b, 1), int64(s.Expiry)), s.Previous.Seq)
	if s.Previous.Seq == 0 {
		return b
	}
	return appendOriginIndex(b, s.Previous.Origin, originTable)
}

func (ev *Event) decodeDeletion(r *wire.Reader, originTable []crdt.Origin) {
	ev.RecordClass, ev.Stamp, ev.Expired = Class(r.Byte()), r.Stamp(), r.Bool()
	n := r.Count(3)
	if n > 0 {
		ev.DeletedShares = make(crdt.Counter, n)
	}
	for range n {
		o := r.OriginIn(originTable)
		ev.DeletedShares[o] = crdt.PN{P: r.Part(), N: r.Part()}
	}
	r.Expect(ev.RecordClass.Deletable() && len(ev.DeletedShares) == n && (n == 0 || ev.RecordClass == Counter))
	if !ev.UsesGenerationFormat || !r.Bool() {
		return
	}
	s := &crdt.ExpiryRank{Expiry: r.Stamp(), Previous: crdt.Dot{Seq: r.Uint()}}
	if s.Previous.Seq > 0 {
		s.Previous.Origin = r.OriginIn(originTable)
	}
	ev.ExpiryRank = s
	r.Expect(ev.Expired && s.Expiry > 0 && s.Expiry >= ev.Stamp)
}

func (ev *Event) decodeExpiry(r *wire.Reader) {
	ev.RecordClass = Class(r.Byte())
	ev.decodeNullable(r)
	_, isTime := Expiry(ev.Value).Time()
	r.Expect(ev.RecordClass.Deletable() && (ev.Null || isTime))
}
