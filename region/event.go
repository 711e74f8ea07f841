package region

import (
	"cmp"
	"encoding/binary"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/crdt/wire"
)

// Kind says what an event does. The numbers are part of the wire format.
type Kind uint8

const (
	ProfilePut Kind = 1 // Key, Value, Stamp
	CounterSet Kind = 2 // Key, PN: the origin's whole share, not the difference
	TagAdd     Kind = 3 // Key, Member, Dots: the adds that this one replaces
	TagRemove  Kind = 4 // Key, Member, Dots: the adds that are taken away
	PrefSet    Kind = 5 // Key, Member, Value or Null, Stamp
	HandleSet  Kind = 6 // Key, Value (the claimant) or Null (released), Stamp
	TextSplice Kind = 7 // Key, Splice
	Withheld   Kind = 8 // Of: an event of a key that stays in its region (I11)

	RecordDelete Kind = 9  // Of, Key, Stamp, Expired, Taken
	ExpirySet    Kind = 10 // Of, Key, Value (an Expiry) or Null, Stamp

	HandleReserve Kind = 11 // Key, Value (as Holding.Value), Stamp
	ErasureStep   Kind = 12 // Key: its id, Erasure
	StockSet      Kind = 13 // Key, Stock: the totals that have risen
)

// A RecordDelete or ExpirySet with Event.Generational is another kind on the wire, whose number is higher by generationalKinds.
const generationalKinds = 5

// Class is the data class that events of kind k change; 0 if the event says which.
func (k Kind) Class() Class {
	switch k {
	case ProfilePut:
		return Profile
	case CounterSet:
		return Counter
	case TagAdd, TagRemove:
		return Tags
	case PrefSet:
		return Prefs
	case HandleSet, HandleReserve:
		return Handle
	case TextSplice:
		return Text
	case StockSet:
		return Stock
	case ErasureStep:
		return Erasures
	}
	return 0
}

// Event is one committed change: the unit of accounting (I9). Which fields are
// set depends on Kind.
type Event struct {
	Kind    Kind
	Key     string
	Member  string     // a tag, or a field of prefs
	Value   string     // JSON text as it was sent, compacted; of a handle, the claimant
	Null    bool       // the field or the handle is given up
	Stamp   crdt.Stamp // of last-writer-wins kinds
	PN      crdt.PN
	Dots    []crdt.Dot
	Splice  *text.Op
	Erasure *Erasure
	Stock   crdt.Stock
	Of      Class // of a kind that all classes have

	Expired    bool             // of a deletion, as in crdt.Deletion
	Taken      crdt.Counter     // of the deletion of a counter: the shares that its region had seen
	Succession *crdt.Succession // of a generational deletion that has one

	// Generational marks a RecordDelete or an ExpirySet of format.Generation. Such a deletion may hide rows, and if it is Expired, it
	// begins a new generation also of a counter or a set. Such an expiry only tells each database that this format is in use.
	Generational bool
}

// Class is the data class that an event changes.
func (ev *Event) Class() Class { return cmp.Or(ev.Kind.Class(), ev.Of) }

// appendFields appends what follows the kind and the key in an entry.
func (ev *Event) appendFields(b []byte, table []crdt.Origin) []byte {
	switch ev.Kind {
	case ProfilePut:
		b = binary.AppendVarint(b, int64(ev.Stamp))
		b = wire.AppendString(b, ev.Value)
	case CounterSet:
		b = binary.AppendUvarint(b, uint64(ev.PN.P))
		b = binary.AppendUvarint(b, uint64(ev.PN.N))
	case TagAdd, TagRemove:
		b = wire.AppendString(b, ev.Member)
		b = appendDots(b, ev.Dots, table)
	case PrefSet:
		b = wire.AppendString(b, ev.Member)
		b = ev.appendNullable(b)
	case HandleSet, HandleReserve:
		b = ev.appendNullable(b)
	case TextSplice:
		b = appendSplice(b, ev.Splice, table)
	case RecordDelete:
		b = ev.appendDeletion(b, table)
	case ExpirySet:
		b = ev.appendNullable(append(b, byte(ev.Of)))
	case ErasureStep:
		b = wire.AppendString(b, ev.Erasure.String())
	case StockSet:
		b = wire.AppendString(b, ev.Stock.String())
	}
	return b
}

func (ev *Event) decodeFields(r *wire.Reader, table []crdt.Origin) {
	switch ev.Kind {
	case ProfilePut:
		ev.Stamp, ev.Value = r.Stamp(), r.Text()
	case CounterSet:
		ev.PN = crdt.PN{P: r.Part(), N: r.Part()}
	case TagAdd, TagRemove:
		ev.Member, ev.Dots = r.Text(), r.Dots(table)
	case PrefSet:
		ev.Member = r.Text()
		ev.decodeNullable(r)
	case HandleSet, HandleReserve:
		ev.decodeNullable(r)
	case TextSplice:
		ev.Splice = decodeSplice(r, table)
	case RecordDelete:
		ev.decodeDeletion(r, table)
	case ExpirySet:
		ev.decodeExpiry(r)
	case ErasureStep:
		ev.Erasure, _ = ParseErasure(r.Text())
		r.Expect(ev.Erasure != nil)
	case StockSet:
		ev.Stock, _ = crdt.ParseStock(r.Text())
		r.Expect(ev.Stock != nil)
	default:
		r.Expect(false)
	}
}
