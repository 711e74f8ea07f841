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
	// LastDeletion is the latest deletion of a profile, prefs record or text, and begins its current generation. For a
	// counter it only marks that deleted shares await garbage collection.
	LastDeletion crdt.Lifecycle
	// LastExpiryDeletion is the latest expiry deletion of a counter or a set, and begins its current generation.
	// Explicit deletions of these classes begin no generation, because concurrent writes survive them.
	LastExpiryDeletion crdt.Lifecycle
	// Expiry is a last-writer-wins register that holds a region.Expiry. Like a field of the record, it belongs to one
	// generation.
	Expiry crdt.Register
	// Emptied identifies the local write that left the record absent but with an expiry. Any later addition to the
	// record resets it. Concurrent writes that survive must keep the expiry, so region.ReclaimExpiry removes the expiry
	// only once this write is stable.
	Emptied crdt.Meta
	// Shadows holds, for each field, the latest write from an unsynced epoch that lost to another write. A deletion
	// that arrives later may remove the winner and spare this loser. Regions that applied the deletion first then show
	// the loser, so this region must keep it in order to converge (I7).
	Shadows map[string]crdt.Register
	// HiddenUpTo covers the deleted tag adds, fields or characters whose rows may still exist. A record can be too
	// large to drop in one transaction, so reads ignore these rows until the garbage collector has dropped them.
	HiddenUpTo crdt.Vector
	// LateWriteThreshold is the stamp above which this region wrote hidden fields without knowing that the record had
	// expired. Such fields are reported as conflicts when they are dropped. It is 0 if there can be none.
	LateWriteThreshold crdt.Stamp
}

// A Lifecycle is stored as named registers, called parts. These constants are their names or name prefixes.
const (
	ExpiresPart = "expires"
	EmptiedPart = "emptied"
	HiddenPart  = "cleared:" // followed by the name of a log
	expiredPart = "expired:" // followed by the name of a log
	deletedPart = "deleted:" // followed by the name of a log
	ShadowPart  = "shadow:"  // followed by the name of a field
)

// expiryField is the key of the expiry in Lifecycle.Shadows. It is not a valid field name, so it cannot collide with
// one.
const expiryField = "\t"

// generation returns a pointer to the deletions that begin the current generation of a record of the given class.
func (l *Lifecycle) generation(class region.Class) *crdt.Lifecycle {
	if deletionWins(class) {
		return &l.LastDeletion
	}
	return &l.LastExpiryDeletion
}

// Expires returns the record's expiry, or "" if it has none.
func (l *Lifecycle) Expires() region.Expiry { return region.Expiry(l.Expiry.Value) }

// Clone returns an independent copy.
func (l Lifecycle) Clone() Lifecycle {
	l.Shadows, l.HiddenUpTo = maps.Clone(l.Shadows), maps.Clone(l.HiddenUpTo)
	return l
}

// Empty reports whether l is the zero Lifecycle.
func (l *Lifecycle) Empty() bool {
	return len(l.LastDeletion)+len(l.LastExpiryDeletion)+len(l.Shadows)+len(l.HiddenUpTo) == 0 && l.Expiry.Empty() && l.Emptied.Seq == 0
}

// Parts encodes l as named registers, the form used in the database and in snapshots.
func (l *Lifecycle) Parts() map[string]crdt.Register {
	if l.Empty() {
		return nil
	}
	parts := map[string]crdt.Register{}
	for _, d := range l.LastDeletion {
		parts[deletedPart+d.Origin.String()] = deletionRegister(d)
	}
	for _, d := range l.LastExpiryDeletion {
		parts[expiredPart+d.Origin.String()] = deletionRegister(d)
	}
	if l.Emptied.Seq > 0 {
		parts[EmptiedPart] = crdt.Register{Meta: l.Emptied, Null: true}
	}
	if !l.Expiry.Empty() {
		parts[ExpiresPart] = l.Expiry
	}
	for field, r := range l.Shadows {
		parts[ShadowPart+field] = r
	}
	for log, seq := range l.HiddenUpTo {
		parts[HiddenPart+log.String()] = crdt.Register{Meta: crdt.Meta{Stamp: l.LateWriteThreshold, Origin: log, Seq: seq}, Null: true}
	}
	return parts
}

// AddPart decodes one of the registers that Parts returns, and merges it into l.
func (l *Lifecycle) AddPart(part string, r crdt.Register) {
	switch kind, field, _ := strings.Cut(part, ":"); kind + ":" {
	case deletedPart:
		l.LastDeletion = l.LastDeletion.Join(crdt.Lifecycle{parseDeletion(r)})
	case expiredPart:
		l.LastExpiryDeletion = l.LastExpiryDeletion.Join(crdt.Lifecycle{parseDeletion(r)})
	case EmptiedPart + ":":
		l.Emptied = r.Meta
	case ExpiresPart + ":":
		l.Expiry = r
	case ShadowPart:
		l.addShadow(field, r)
	case HiddenPart:
		l.hideUpTo(crdt.Vector{r.Origin: r.Seq})
		l.LateWriteThreshold = r.Stamp
	}
}

// deletionRegister encodes d as a register. The value is "DEPS" for an explicit deletion, "expired DEPS" for an expiry
// deletion, and "expired STAMP PREVIOUS DEPS" for a deletion with a crdt.ExpiryRank. DEPS and PREVIOUS are version
// vectors.
func deletionRegister(d crdt.Deletion) crdt.Register {
	r := crdt.Register{Meta: d.Meta, Value: d.Deps.Canonical()}
	if d.Expiry != 0 {
		r.Value = fmt.Sprintf("%d %s %s", d.Expiry, crdt.Vector{d.Previous.Origin: d.Previous.Seq}.Canonical(), r.Value)
	}
	if d.Expired {
		r.Value = "expired " + r.Value
	}
	return r
}

// parseDeletion is the inverse of deletionRegister. It ignores errors, because only that function writes such values.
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

// ChangedParts yields the name and new value of each register that differs between was and now. A removed register is
// yielded as empty.
func ChangedParts(was, now *Lifecycle) iter.Seq2[string, crdt.Register] {
	return func(yield func(string, crdt.Register) bool) {
		before, after := was.Parts(), now.Parts()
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

// addShadow stores r as the shadow of field, unless the existing shadow is later.
func (l *Lifecycle) addShadow(field string, r crdt.Register) {
	if l.Shadows == nil {
		l.Shadows = map[string]crdt.Register{}
	}
	l.Shadows[field] = crdt.Merge(l.Shadows[field], r)
}

// shadowLoser keeps the loser of a merge in Shadows if a future deletion could spare the loser but not the winner.
func (l *Lifecycle) shadowLoser(field string, loss crdt.Loss) {
	if loss.Loser.Origin.Unsynced() && !loss.Winner.Origin.Unsynced() {
		l.addShadow(field, loss.Loser)
	}
}

// survivor returns the write of field that the deletion later spares: the field's current register r, or else its
// shadow. It returns an empty register if neither survives.
func (l *Lifecycle) survivor(field string, r crdt.Register, later crdt.Lifecycle) crdt.Register {
	for _, write := range []crdt.Register{r, l.Shadows[field]} {
		if later.Spares(write.Meta) {
			return write
		}
	}
	return crdt.Register{}
}

// hideUpTo raises HiddenUpTo to cover v.
func (l *Lifecycle) hideUpTo(v crdt.Vector) {
	for log, seq := range v {
		if seq > l.HiddenUpTo[log] {
			if l.HiddenUpTo == nil {
				l.HiddenUpTo = crdt.Vector{}
			}
			l.HiddenUpTo[log] = seq
		}
	}
}

// Hides reports whether the row written by add is logically deleted and only awaits garbage collection.
func (l *Lifecycle) Hides(add crdt.Dot) bool { return l.HiddenUpTo[add.Origin] >= add.Seq }

// HidesField is like Hides for the register of a field. It returns false for an empty register.
func (l *Lifecycle) HidesField(r crdt.Register) bool {
	return !r.Empty() && l.HiddenUpTo[r.Origin] >= r.Seq
}
