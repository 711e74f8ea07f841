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

// Life is what a region keeps of a record beside its rows. Most records have the zero Life. All of it but an expiry that is set
// is forgotten in time: see Cycle.Forget.
type Life struct {
	// Begun is the latest deletion of a profile, prefs or text. That of a counter only says that shares are left to collect.
	Begun crdt.Life
	// Expired is the latest expiry deletion of a counter or a set. Their other deletions begin no generation.
	Expired crdt.Life
	// Expiry has a region.Expiry. It belongs to the generation, as a field does.
	Expiry crdt.Register
	// Emptied is the write of this region that left the record absent with an expiry, unless something was added since. Once it is
	// stable, no concurrent write can need the expiry any more, and region.ReclaimExpiry removes it.
	Emptied crdt.Meta
	// Shadows are, by field, writes of unmet epochs that have lost to other writes. A deletion may yet take the winner and spare
	// the loser, which then stands in the regions that applied the deletion first.
	Shadows map[string]crdt.Register
	// Cleared covers the deleted adds, fields or characters that may still have rows. A record may be too large to drop them at once.
	Cleared crdt.Vector
	// Late is the stamp after which the hidden fields of this region were written without knowing that the record had expired. It is 0
	// if there can be none.
	Late crdt.Stamp
}

// A Life is stored as registers. These are their names, or how these begin.
const (
	ExpiresPart = "expires"
	EmptiedPart = "emptied"
	ClearedPart = "cleared:" // and a log
	expiredPart = "expired:" // and a log
	deletedPart = "deleted:" // and a log
	ShadowPart  = "shadow:"  // and a field
)

// expiryField names the expiry among Shadows. No field has such a name.
const expiryField = "\t"

// generation returns the deletions that begin the present generation of a record of that class.
func (l *Life) generation(class region.Class) *crdt.Life {
	if hasLives(class) {
		return &l.Begun
	}
	return &l.Expired
}

// Expires is when the record ends; "" if it does not.
func (l *Life) Expires() region.Expiry { return region.Expiry(l.Expiry.Value) }

// Clone returns an independent copy.
func (l Life) Clone() Life {
	l.Shadows, l.Cleared = maps.Clone(l.Shadows), maps.Clone(l.Cleared)
	return l
}

// Empty reports whether l is the zero Life.
func (l *Life) Empty() bool {
	return len(l.Begun)+len(l.Expired)+len(l.Shadows)+len(l.Cleared) == 0 && l.Expiry.Empty() && l.Emptied.Seq == 0
}

// Parts returns the registers of l by name.
func (l *Life) Parts() map[string]crdt.Register {
	if l.Empty() {
		return nil
	}
	parts := map[string]crdt.Register{}
	for _, d := range l.Begun {
		parts[deletedPart+d.Origin.String()] = deletionRegister(d)
	}
	for _, d := range l.Expired {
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
	for log, seq := range l.Cleared {
		parts[ClearedPart+log.String()] = crdt.Register{Meta: crdt.Meta{Stamp: l.Late, Origin: log, Seq: seq}, Null: true}
	}
	return parts
}

// Add adds one of the registers that Parts returns.
func (l *Life) Add(part string, r crdt.Register) {
	switch kind, field, _ := strings.Cut(part, ":"); kind + ":" {
	case deletedPart:
		l.Begun = l.Begun.Join(crdt.Life{parseDeletion(r)})
	case expiredPart:
		l.Expired = l.Expired.Join(crdt.Life{parseDeletion(r)})
	case EmptiedPart + ":":
		l.Emptied = r.Meta
	case ExpiresPart + ":":
		l.Expiry = r
	case ShadowPart:
		l.shade(field, r)
	case ClearedPart:
		l.clear(crdt.Vector{r.Origin: r.Seq})
		l.Late = r.Stamp
	}
}

// deletionRegister stores a deletion. The value is its dependencies, after "expired " if the record had expired. A succession comes
// between the two, as the stamp of the expiry, a space, the entry before as a vector, and a space.
func deletionRegister(d crdt.Deletion) crdt.Register {
	r := crdt.Register{Meta: d.Meta, Value: d.Deps.Canonical()}
	if d.Expiry != 0 {
		r.Value = fmt.Sprintf("%d %s %s", d.Expiry, crdt.Vector{d.After.Origin: d.After.Seq}.Canonical(), r.Value)
	}
	if d.Expired {
		r.Value = "expired " + r.Value
	}
	return r
}

// parseDeletion reads what deletionRegister returns. It ignores errors, because only that function writes such values.
func parseDeletion(r crdt.Register) crdt.Deletion {
	words := strings.Split(r.Value, " ")
	d := crdt.Deletion{Meta: r.Meta, Expired: len(words) > 1}
	d.Deps, _ = crdt.ParseVector(words[len(words)-1])
	if len(words) == 4 {
		expiry, _ := strconv.ParseInt(words[1], 10, 64)
		after, _ := crdt.ParseVector(words[2])
		d.Expiry = crdt.Stamp(expiry)
		for log, seq := range after {
			d.After = crdt.Dot{Origin: log, Seq: seq}
		}
	}
	return d
}

// ChangedParts yields the registers that differ between two lives, as they are now: empty if they are gone.
func ChangedParts(was, now *Life) iter.Seq2[string, crdt.Register] {
	return func(yield func(string, crdt.Register) bool) {
		before, after := was.Parts(), now.Parts()
		for part := range before {
			if _, stays := after[part]; !stays && !yield(part, crdt.Register{}) {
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

// shade keeps the latest shadow of a field.
func (l *Life) shade(field string, r crdt.Register) {
	if l.Shadows == nil {
		l.Shadows = map[string]crdt.Register{}
	}
	l.Shadows[field] = crdt.Merge(l.Shadows[field], r)
}

// lost keeps the loser of a merge if a deletion may spare it and not the winner.
func (l *Life) lost(field string, loss crdt.Loss) {
	if loss.Loser.Origin.Unmet() && !loss.Winner.Origin.Unmet() {
		l.shade(field, loss.Loser)
	}
}

// survivor returns what a later life keeps of a field that has r in this one; an empty register if nothing.
func (l *Life) survivor(field string, r crdt.Register, later crdt.Life) crdt.Register {
	for _, write := range []crdt.Register{r, l.Shadows[field]} {
		if later.Spares(write.Meta) {
			return write
		}
	}
	return crdt.Register{}
}

// clear raises Cleared.
func (l *Life) clear(v crdt.Vector) {
	for log, seq := range v {
		if seq > l.Cleared[log] {
			if l.Cleared == nil {
				l.Cleared = crdt.Vector{}
			}
			l.Cleared[log] = seq
		}
	}
}

// Hides reports whether the row of a write is deleted, and has yet to be dropped.
func (l *Life) Hides(add crdt.Dot) bool { return l.Cleared[add.Origin] >= add.Seq }

// HidesField is Hides for the row of a field, which may be empty.
func (l *Life) HidesField(r crdt.Register) bool { return !r.Empty() && l.Cleared[r.Origin] >= r.Seq }
