package region

import (
	"cmp"
	"encoding/binary"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/crdt/wire"
)

// Kind is the type of an Event. The numbers are part of the wire format. The comment on each constant names the fields
// of Event that it uses.
type Kind uint8

const (
	ProfilePut Kind = 1 // sets the profile Key to Value at Stamp
	CounterSet Kind = 2 // sets the origin's share of the counter Key to the running totals PN
	TagAdd     Kind = 3 // adds Member to the set Key, replacing the adds in Dots
	TagRemove  Kind = 4 // removes the adds in Dots of Member from the set Key
	PrefSet    Kind = 5 // sets the field Member of the prefs Key to Value or Null at Stamp
	HandleSet  Kind = 6 // assigns the handle Key to the claimant in Value at Stamp, or releases it if Null
	TextSplice Kind = 7 // applies Splice to the text Key
	Withheld   Kind = 8 // a placeholder for an event on a pinned key; only RecordClass is set (I11)

	RecordDelete Kind = 9  // deletes the record Key of RecordClass at Stamp; also uses Expired and DeletedShares
	ExpirySet    Kind = 10 // sets the expiry of the record Key of RecordClass to Value or Null at Stamp

	HandleReserve Kind = 11 // reserves the handle Key at Stamp; Value is encoded by HandleState.Value
	ErasureStep   Kind = 12 // joins Erasure into the erasure whose ID is Key
	StockSet      Kind = 13 // raises the totals of the stock Key to those in Stock
)

// generationalKindOffset is added to the encoded kind of a RecordDelete or ExpirySet event if Event.Generational is
// set.
const generationalKindOffset = 5

// Class returns the data class that events of kind k change, or 0 if k applies to several classes.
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

// Event is one committed change, and the unit that the ledger counts (I9). Kind determines which fields are set.
type Event struct {
	Kind        Kind
	Key         string
	Member      string     // the tag, or the name of the prefs field
	Value       string     // the client's JSON, compacted; for a handle, the claimant
	Null        bool       // true if the field or expiry is removed, or the handle is released
	Stamp       crdt.Stamp // the timestamp, for last-writer-wins kinds
	PN          crdt.PN
	Dots        []crdt.Dot
	Splice      *text.Op
	Erasure     *Erasure
	Stock       crdt.Stock
	RecordClass Class // the record's class, if Kind applies to several classes

	Expired       bool             // true for a deletion that an expiry caused; see crdt.Deletion
	DeletedShares crdt.Counter     // for the deletion of a counter, the shares that the deleting region had observed
	ExpiryRank    *crdt.ExpiryRank // the rank of a generational expiry deletion; may be nil

	// Generational marks a RecordDelete or ExpirySet event of format.Generation. Such a deletion may hide rows instead
	// of dropping them, and if Expired is set it begins a new generation even of a counter or a set. On an ExpirySet
	// event the flag only signals to each database that the format is in use.
	Generational bool
}

// Class returns the data class that ev changes.
func (ev *Event) Class() Class { return cmp.Or(ev.Kind.Class(), ev.RecordClass) }

// appendFields encodes the kind-specific fields of ev, which follow the kind and the key.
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
		b = ev.appendNullable(append(b, byte(ev.RecordClass)))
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
