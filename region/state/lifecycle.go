package state

import (
	"fmt"
	"iter"
	"maps"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Lifecycle is the deletion and expiry metadata of a record. It is zero for most records. Everything in it except a
// pending expiry is eventually garbage-collected; see Tx.CollectTombstones.
type Lifecycle struct {
	// LastDeletion is the tombstone of the record's latest deletion. For a profile, prefs record or text, it suppresses
	// the writes that had not seen the deletion. For a counter it only marks that deleted totals await garbage
	// collection.
	LastDeletion crdt.Lifecycle
	// LastExpiryDeletion is the tombstone from the latest expiry of a counter or a set. It suppresses the writes that
	// had not seen it. A client's deletion of a counter or a set is not stored here, because concurrent writes survive
	// such a deletion.
	LastExpiryDeletion crdt.Lifecycle
	// Expiry is a last-writer-wins register that holds the record's expiry time. A deletion that wins against
	// concurrent writes clears it like any other field.
	Expiry crdt.Register
	// EmptiedBy is the local write that deleted or emptied a record with an expiry. The expiry is kept until every
	// region has applied that write, so that concurrent writes still expire. Adding data resets EmptiedBy.
	EmptiedBy crdt.Meta
	// RevivableWrites holds overwritten writes that may become a field's value again, by field name.
	//
	// A write from an unsynced log can survive the record's deletion (crdt.Lifecycle.Spares). If the deletion removes
	// the overwriting write, every region must fall back to the surviving write in order to converge (I7).
	RevivableWrites map[string]crdt.Register
	// SoftDeletedUpTo marks the record's rows as deleted if they were written at or before this version vector. A
	// record can be too large to drop in one transaction, so reads ignore these rows until the garbage collector has
	// dropped them.
	SoftDeletedUpTo crdt.Vector
	// LateWriteThreshold is the timestamp at which another region's TTL expired the record, or 0. Soft-deleted fields
	// that this region wrote after that time are reported as conflicts when they are purged.
	LateWriteThreshold crdt.Stamp
}

// A record's Lifecycle is stored as several database rows, with these names or name prefixes.
const (
	ExpiryRowName           = "expires"
	EmptiedByRowName        = "emptied"
	SoftDeletedRowPrefix    = "cleared:" // followed by the origin of the soft-deleted writes
	expiryDeletionRowPrefix = "expired:" // followed by the origin of the deletion
	deletionRowPrefix       = "deleted:" // followed by the origin of the deletion
	RevivableWriteRowPrefix = "shadow:"  // followed by the field name
)

// expiryPseudoField stands for a record's expiry in maps that are keyed by field name. Clients cannot use it as a field
// name, so it cannot collide with a real field.
const expiryPseudoField = "\t"

// winningTombstones returns a pointer to the tombstone that suppresses concurrent writes to the record: LastDeletion
// or LastExpiryDeletion, depending on the data class.
func (l *Lifecycle) winningTombstones(class region.Class) *crdt.Lifecycle {
	if deletionBeatsConcurrentWrites(class) {
		return &l.LastDeletion
	}
	return &l.LastExpiryDeletion
}

// Expires returns the record's expiry, or "" if it has none.
func (l *Lifecycle) Expires() region.Expiry { return region.Expiry(l.Expiry.Value) }

// Clone returns an independent copy.
func (l Lifecycle) Clone() Lifecycle {
	l.RevivableWrites, l.SoftDeletedUpTo = maps.Clone(l.RevivableWrites), maps.Clone(l.SoftDeletedUpTo)
	return l
}

// Empty reports whether l is the zero Lifecycle.
func (l *Lifecycle) Empty() bool {
	return len(l.LastDeletion)+len(l.LastExpiryDeletion)+len(l.RevivableWrites)+len(l.SoftDeletedUpTo) == 0 && l.Expiry.Empty() && l.EmptiedBy.Seq == 0
}

// EncodeAsRegisters encodes l as named registers, the form used in the database and in snapshots.
func (l *Lifecycle) EncodeAsRegisters() map[string]crdt.Register {
	if l.Empty() {
		return nil
	}
	parts := map[string]crdt.Register{}
	for _, d := range l.LastDeletion {
		parts[deletionRowPrefix+d.Origin.String()] = encodeDeletion(d)
	}
	for _, d := range l.LastExpiryDeletion {
		parts[expiryDeletionRowPrefix+d.Origin.String()] = encodeDeletion(d)
	}
	if l.EmptiedBy.Seq > 0 {
		parts[EmptiedByRowName] = crdt.Register{Meta: l.EmptiedBy, Null: true}
	}
	if !l.Expiry.Empty() {
		parts[ExpiryRowName] = l.Expiry
	}
	for field, r := range l.RevivableWrites {
		parts[RevivableWriteRowPrefix+field] = r
	}
	for log, seq := range l.SoftDeletedUpTo {
		parts[SoftDeletedRowPrefix+log.String()] = crdt.Register{Meta: crdt.Meta{Stamp: l.LateWriteThreshold, Origin: log, Seq: seq}, Null: true}
	}
	return parts
}

// MergeEncodedRegister decodes one of the registers that EncodeAsRegisters returns, and merges it into the lifecycle.
func (l *Lifecycle) MergeEncodedRegister(rowName string, r crdt.Register) {
	switch kind, field, _ := strings.Cut(rowName, ":"); kind + ":" {
	case deletionRowPrefix:
		l.LastDeletion = l.LastDeletion.Join(crdt.Lifecycle{parseDeletion(r)})
	case expiryDeletionRowPrefix:
		l.LastExpiryDeletion = l.LastExpiryDeletion.Join(crdt.Lifecycle{parseDeletion(r)})
	case EmptiedByRowName + ":":
		l.EmptiedBy = r.Meta
	case ExpiryRowName + ":":
		l.Expiry = r
	case RevivableWriteRowPrefix:
		l.addRevivableWrite(field, r)
	case SoftDeletedRowPrefix:
		l.softDeleteUpTo(crdt.Vector{r.Origin: r.Seq})
		l.LateWriteThreshold = r.Stamp
	}
}

// encodeDeletion encodes d as a register. The value is "DEPS" for an explicit deletion, "expired DEPS" for an expiry
// deletion, and "expired STAMP PREVIOUS DEPS" for a deletion with a crdt.ExpiryRank. DEPS and PREVIOUS are version
// vectors.
func encodeDeletion(d crdt.Deletion) crdt.Register {
	r := crdt.Register{Meta: d.Meta, Value: d.Deps.Canonical()}
	if d.Expiry != 0 {
		r.Value = fmt.Sprintf("%d %s %s", d.Expiry, crdt.Vector{d.Previous.Origin: d.Previous.Seq}.Canonical(), r.Value)
	}
	if d.Expired {
		r.Value = "expired " + r.Value
	}
	return r
}

// parseDeletion is the inverse of encodeDeletion. It ignores errors, because only that function writes such values.
func parseDeletion(r crdt.Register) crdt.Deletion {
	words := strings.Split(r.Value, " ")
	d := crdt.Deletion{Meta: r.Meta, Expired: len(words) > 1}
	d.Deps, _ = crdt.ParseVector(words[len(words)-1])
	if len(words) == 4 {
		expiry, _ := strconv.ParseInt(words[1], 10, 64)
		after, _ := crdt.ParseVector(words[2])
		d.Expiry = crdt.Stamp(expiry)
		for log, seq := range after {
			d.Previous = crdt.Dot{Origin: log, Seq: seq}
		}
	}
	return d
}

// ChangedLifecycleRows compares two versions of a record's Lifecycle, and yields the name and new value of each stored
// row that differs. A removed row is yielded as an empty register.
func ChangedLifecycleRows(previous, current *Lifecycle) iter.Seq2[string, crdt.Register] {
	return func(yield func(string, crdt.Register) bool) {
		before, after := previous.EncodeAsRegisters(), current.EncodeAsRegisters()
		for part := range before {
			if _, remains := after[part]; !remains && !yield(part, crdt.Register{}) {
				return
			}
		}
		for part, r := range after {
			if r != before[part] && !yield(part, r) {
				return
			}
		}
	}
}

// addRevivableWrite stores r in RevivableWrites, unless a later write to the field is already there.
func (l *Lifecycle) addRevivableWrite(field string, r crdt.Register) {
	if l.RevivableWrites == nil {
		l.RevivableWrites = map[string]crdt.Register{}
	}
	l.RevivableWrites[field] = crdt.Merge(l.RevivableWrites[field], r)
}

// keepLoserIfRevivable keeps the losing write of a merge if a future deletion could remove the winner but not the
// loser. The loser would then become the field's value again.
func (l *Lifecycle) keepLoserIfRevivable(field string, loss crdt.Loss) {
	if loss.Loser.Origin.Unsynced() && !loss.Winner.Origin.Unsynced() {
		l.addRevivableWrite(field, loss.Loser)
	}
}

// survivingWrite returns the write to a field that survives the given deletion. It tries the field's current register
// r, and then the overwritten write in RevivableWrites. It returns an empty register if neither survives.
func (l *Lifecycle) survivingWrite(field string, r crdt.Register, tombstones crdt.Lifecycle) crdt.Register {
	for _, write := range []crdt.Register{r, l.RevivableWrites[field]} {
		if tombstones.Spares(write.Meta) {
			return write
		}
	}
	return crdt.Register{}
}

// softDeleteUpTo marks the record's rows as deleted if they were written at or before the version vector v.
func (l *Lifecycle) softDeleteUpTo(v crdt.Vector) {
	for log, seq := range v {
		if seq > l.SoftDeletedUpTo[log] {
			if l.SoftDeletedUpTo == nil {
				l.SoftDeletedUpTo = crdt.Vector{}
			}
			l.SoftDeletedUpTo[log] = seq
		}
	}
}

// IsSoftDeleted reports whether the row that the given event wrote is logically deleted, and only awaits garbage
// collection.
func (l *Lifecycle) IsSoftDeleted(add crdt.Dot) bool { return l.SoftDeletedUpTo[add.Origin] >= add.Seq }

// IsFieldSoftDeleted reports whether a field's stored value is logically deleted, and only awaits garbage collection.
// It returns false for an empty register.
func (l *Lifecycle) IsFieldSoftDeleted(r crdt.Register) bool {
	return !r.Empty() && l.SoftDeletedUpTo[r.Origin] >= r.Seq
}
