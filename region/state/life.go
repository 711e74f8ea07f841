package state

import (
	"iter"
	"maps"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Life is what a region keeps of a record beside its rows. Most records have the zero Life. All of it but an expiry that is set
// is forgotten in time: see Cycle.Forget.
type Life struct {
	// Begun is the latest deletion. That of a counter only says that shares are left to collect.
	Begun crdt.Life
	// Expiry has a region.Expiry. Of a profile, prefs or text it belongs to the life, as a field does.
	Expiry crdt.Register
	// Shadows are, by field, writes of unmet epochs that have lost to other writes. A deletion may yet take the winner and spare
	// the loser, which then stands in the regions that applied the deletion first.
	Shadows map[string]crdt.Register
	// Cleared covers the deleted adds of a set that may still have rows. A set may be too large to delete them at once.
	Cleared crdt.Vector
}

// A Life is stored as registers. These are their names, or how these begin.
const (
	ExpiresPart = "expires"
	ClearedPart = "cleared:" // and a log
	deletedPart = "deleted:" // and a log
	shadowPart  = "shadow:"  // and a field
)

const (
	expiryField = "\t"       // the expiry among Shadows: no field has such a name
	expired     = "expired " // may begin the value of a deletion's register, which is its dependencies
)

// Expires is when the record ends; "" if it does not.
func (l *Life) Expires() region.Expiry { return region.Expiry(l.Expiry.Value) }

// Clone returns an independent copy.
func (l Life) Clone() Life {
	l.Shadows, l.Cleared = maps.Clone(l.Shadows), maps.Clone(l.Cleared)
	return l
}

// Empty reports whether l is the zero Life.
func (l *Life) Empty() bool {
	return len(l.Begun)+len(l.Shadows)+len(l.Cleared) == 0 && l.Expiry.Empty()
}

// Parts returns the registers of l by name.
func (l *Life) Parts() map[string]crdt.Register {
	if l.Empty() {
		return nil
	}
	parts := map[string]crdt.Register{}
	for _, d := range l.Begun {
		r := crdt.Register{Meta: d.Meta, Value: d.Deps.Canonical()}
		if d.Expired {
			r.Value = expired + r.Value
		}
		parts[deletedPart+d.Origin.String()] = r
	}
	if !l.Expiry.Empty() {
		parts[ExpiresPart] = l.Expiry
	}
	for field, r := range l.Shadows {
		parts[shadowPart+field] = r
	}
	for log, seq := range l.Cleared {
		parts[ClearedPart+log.String()] = crdt.Register{Meta: crdt.Meta{Origin: log, Seq: seq}, Null: true}
	}
	return parts
}

// Add adds one of the registers that Parts returns.
func (l *Life) Add(part string, r crdt.Register) {
	switch kind, field, _ := strings.Cut(part, ":"); kind + ":" {
	case deletedPart:
		seen, ended := strings.CutPrefix(r.Value, expired)
		deps, _ := crdt.ParseVector(seen) // without them, writes that it had seen are listed as conflicts
		l.Begun = l.Begun.Join(crdt.Life{{Meta: r.Meta, Expired: ended, Deps: deps}})
	case ExpiresPart + ":":
		l.Expiry = r
	case shadowPart:
		l.shade(field, r)
	case ClearedPart:
		l.clear(crdt.Vector{r.Origin: r.Seq})
	}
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

// Hides reports whether an add of a tag is deleted.
func (l *Life) Hides(add crdt.Dot) bool { return l.Cleared[add.Origin] >= add.Seq }
