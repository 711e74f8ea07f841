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
	ProfilePut        Kind = 1 // sets the profile Key to Value at Stamp
	CounterSet        Kind = 2 // sets the writing origin's running totals of a counter to Event.PN
	TagAdd            Kind = 3 // adds the tag Event.Member to a set, superseding the tag's earlier additions in Event.Dots
	TagRemove         Kind = 4 // removes the tag Event.Member from a set, by cancelling the observed additions in Event.Dots
	PrefSet           Kind = 5 // sets the field Event.Member of a preferences object to Event.Value, or removes it if Event.Null
	HandleSet         Kind = 6 // assigns a unique name to the claimant in Event.Value, or releases the name if Event.Null
	TextSplice        Kind = 7 // applies Splice to the text Key
	PinnedPlaceholder Kind = 8 // replaces an event whose key must not leave its region; only RecordClass is set (I11)

	RecordDelete Kind = 9  // deletes the whole record identified by Event.RecordClass and Event.Key
	ExpirySet    Kind = 10 // sets a record's expiry time to Event.Value, or removes the expiry if Event.Null

	HandleReserve Kind = 11 // reserves a unique name for an atomic batch; Event.Value is an encoded HandleState
	ErasureStep   Kind = 12 // starts a data erasure or records its progress; Event.Key is the erasure's ID
	StockSet      Kind = 13 // raises the running totals of a stock counter to the values in Event.Stock
)

// generationFormatKindOffset is added to an event's encoded kind to signal that Event.UsesGenerationFormat is set.
const generationFormatKindOffset = 5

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

// Event is one committed change to one record. Kind determines which fields are set. The ledger accounts for the
// outcome of every event (I9).
type Event struct {
	Kind        Kind
	Key         string
	Member      string     // the tag, or the name of the prefs field
	Value       string     // the client's JSON, compacted; for a handle (unique name), the ID of its holder
	Null        bool       // true if the field or expiry is removed, or the handle is released
	Stamp       crdt.Stamp // the timestamp, for last-writer-wins kinds
	PN          crdt.PN
	Dots        []crdt.Dot
	Splice      *text.Op
	Erasure     *Erasure
	Stock       crdt.Stock
	RecordClass Class // the record's class, if Kind applies to several classes

	Expired       bool             // true for a deletion that an expiry caused; see crdt.Deletion
	DeletedShares crdt.Counter     // for the deletion of a counter, the per-origin totals that the deleting region had observed
	ExpiryRank    *crdt.ExpiryRank // orders a deletion that a TTL caused among the record's other deletions; may be nil

	// UsesGenerationFormat marks an event that follows the newer deletion rules of format.Generation:
	//
	//   - A deletion may soft-delete the rows of a large record, and leave them to the garbage collector.
	//   - A deletion that a TTL caused also removes concurrent writes to a counter or a set.
	//
	// On an ExpirySet event the flag only signals to each database that the format is in use.
	UsesGenerationFormat bool
}

// Class returns the data class that ev changes.
func (ev *Event) Class() Class { return cmp.Or(ev.Kind.Class(), ev.RecordClass) }

// appendFields encodes the kind-specific fields of ev, which follow the kind and the key.
func (ev *Event) appendFields(b []byte, originTable []crdt.Origin) []byte {
	switch ev.Kind {
	case ProfilePut:
		b = binary.AppendVarint(b, int64(ev.Stamp))
		b = wire.AppendString(b, ev.Value)
	case CounterSet:
		b = binary.AppendUvarint(b, uint64(ev.PN.P))
		b = binary.AppendUvarint(b, uint64(ev.PN.N))
	case TagAdd, TagRemove:
		b = wire.AppendString(b, ev.Member)
		b = appendDots(b, ev.Dots, originTable)
	case PrefSet:
		b = wire.AppendString(b, ev.Member)
		b = ev.appendNullable(b)
	case HandleSet, HandleReserve:
		b = ev.appendNullable(b)
	case TextSplice:
		b = appendSplice(b, ev.Splice, originTable)
	case RecordDelete:
		b = ev.appendDeletion(b, originTable)
	case ExpirySet:
		b = ev.appendNullable(append(b, byte(ev.RecordClass)))
	case ErasureStep:
		b = wire.AppendString(b, ev.Erasure.String())
	case StockSet:
		b = wire.AppendString(b, ev.Stock.String())
	}
	return b
}

func (ev *Event) decodeFields(r *wire.Reader, originTable []crdt.Origin) {
	switch ev.Kind {
	case ProfilePut:
		ev.Stamp, ev.Value = r.Stamp(), r.Text()
	case CounterSet:
		ev.PN = crdt.PN{P: r.Part(), N: r.Part()}
	case TagAdd, TagRemove:
		ev.Member, ev.Dots = r.Text(), r.Dots(originTable)
	case PrefSet:
		ev.Member = r.Text()
		ev.decodeNullable(r)
	case HandleSet, HandleReserve:
		ev.decodeNullable(r)
	case TextSplice:
		ev.Splice = decodeSplice(r, originTable)
	case RecordDelete:
		ev.decodeDeletion(r, originTable)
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
