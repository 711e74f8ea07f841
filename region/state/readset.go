package state

import (
	"cmp"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Member identifies one tag of a set, or one field of a prefs record.
type Member struct{ Key, Name string }

// RowChange holds the value of a row, or of all rows of one key, as it was read (Old) and as the transaction has changed it
// (New).
type RowChange[T any] struct{ Old, New T }

// StoredResult is the result of a write, stored under the write's idempotency key.
type StoredResult struct {
	Hash   region.Checksum
	Flags  region.RequestFlags
	Result region.Result
}

// KeyAlreadyUsed reports whether a write has already used the idempotency key.
func (a StoredResult) KeyAlreadyUsed() bool { return a.Result.Outcome != 0 }

// ReserveFields sizes an empty read set for n fields of prefs.
func (r *Rows) ReserveFields(n int) {
	if n > 1 {
		r.Prefs = make(map[Member]*RowChange[crdt.Register], n)
	}
}

// AddWriteReads adds the rows needed to plan w to the read set.
func (r *Rows) AddWriteReads(w *region.Write) {
	for line := range w.SingleWrites() {
		r.addSingleWriteReads(line)
	}
	if w.Idempotency.Key != "" {
		addToReadSet(r.Idempotency, w.Idempotency.Key)
	}
}

func (r *Rows) addSingleWriteReads(w *region.Write) {
	ref, deletes := region.Ref{Class: w.Class(), Key: w.Key}, w.Op.Deletes()
	r.AddLifecycleRead(ref)
	r.notePendingExpiry(ref, w.Expires)
	if w.ErasureID != "" {
		r.addErasureRead(w.ErasureID)
	}
	if deletes {
		r.addLocalDeletionReads(ref)
	} else if w.Op != region.RemoveOrphanedExpiry && w.Op != region.SetExpiry {
		rulesOf(ref.Class).addWriteReads(r, w)
	}
	r.addETagReads(w)
	if needsExistenceCheck(w) {
		deletionRulesOf(ref.Class).addExistenceReads(r, w.Key)
	}
}

// addLocalDeletionReads adds the rows needed to plan a local deletion of the record to the read set.
func (r *Rows) addLocalDeletionReads(ref region.Ref) {
	r.addDeletionReads(ref, r.Context.GenerationsEnabled, r.Context.Stable)
}

// addDeletionReads adds the rows needed to delete a record to the read set. They include the concurrent writes that may
// survive the deletion. deletionDeps is the version vector that the deletion has observed.
func (r *Rows) addDeletionReads(ref region.Ref, maySoftDelete bool, deletionDeps crdt.Vector) {
	deletionRulesOf(ref.Class).addDeletionReads(r, ref.Key, maySoftDelete)
	for log, applied := range r.Context.Applied {
		if last, listed := r.loadFieldsWrittenAfter[log]; log.Unsynced() && deletionDeps[log] < applied && (!listed || deletionDeps[log] < last) {
			if r.loadFieldsWrittenAfter == nil {
				r.loadFieldsWrittenAfter = crdt.Vector{}
			}
			r.loadFieldsWrittenAfter[log] = deletionDeps[log]
		}
	}
}

// AddEntryReads adds the rows needed to apply e to the read set.
func (r *Rows) AddEntryReads(e *region.Entry) {
	for i := range e.Events {
		ev := &e.Events[i]
		ref := region.Ref{Class: ev.Class(), Key: ev.Key}
		switch ev.Kind {
		case region.PinnedPlaceholder:
			continue
		case region.RecordDelete:
			r.addDeletionReads(ref, ev.UsesGenerationFormat, e.Deps)
		case region.ExpirySet:
			r.notePendingExpiry(ref, region.Expiry(ev.Value))
		default:
			rulesOf(ref.Class).addEventReads(r, ev)
		}
		if ev.Expired || ev.Kind == region.ExpirySet && !outlasts(region.Expiry(ev.Value), r.Context.Now) {
			r.expiringRecords = append(r.expiringRecords, ref)
		}
		r.AddLifecycleRead(ref)
	}
}

// AddExpiryReads adds the extra rows that w needs if its record has an expiry or soft-deleted rows. The record's
// Lifecycle must already be loaded. It reports whether the store must load more rows.
func (r *Rows) AddExpiryReads(w *region.Write) bool {
	for line := range w.SingleWrites() {
		if line.Class().Deletable() {
			r.addSingleExpiryReads(r.Context.withAbsoluteExpiry(line))
		}
	}
	return len(r.memberListLimits)+len(r.pendingPrefsDeletions) > 0
}

func (r *Rows) addSingleExpiryReads(w *region.Write) {
	ref := region.Ref{Class: w.Class(), Key: w.Key}
	lifecycle, rules := r.lifecycle(ref), deletionRulesOf(ref.Class)
	if w.Op == region.RemoveOrphanedExpiry {
		return
	}
	r.notePendingExpiry(ref, w.Expires) // AddWriteReads notes no duration.
	soon := r.Context.Now.Add(nearExpiryWindow)
	near := lifecycle.Expires().Passed(soon) || r.pendingExpiries[ref].Passed(soon)
	if near && !w.Op.Deletes() {
		r.addLocalDeletionReads(ref)
	}
	replays := r.Idempotency[w.Idempotency.Key] != nil && r.Idempotency[w.Idempotency.Key].New.KeyAlreadyUsed()
	expires := lifecycle.Expires() != "" || r.pendingExpiries[ref] != ""
	if !needsExistenceCheck(w) && (!expires || !replays && (w.Op.Deletes() || w.Expires != "" && guaranteesRecordExists(w) && !near)) {
		return
	}
	if !needsExistenceCheck(w) {
		rules.addExistenceReads(r, w.Key)
	}
	if len(lifecycle.SoftDeletedUpTo) > 0 && ref.Class != region.Text || r.pendingSetDeletions[ref] {
		r.requestMemberListing(ref, 0)
		addToSet(&r.needsExistenceScan, ref)
	}
}

func (r *Rows) notePendingExpiry(ref region.Ref, expiry region.Expiry) {
	if expiry == "" {
		return
	}
	if r.pendingExpiries == nil {
		r.pendingExpiries = map[region.Ref]region.Expiry{}
	}
	r.pendingExpiries[ref] = min(expiry, cmp.Or(r.pendingExpiries[ref], expiry))
}

// AddLifecycleRead adds the record's Lifecycle to the read set, if its class is deletable.
func (r *Rows) AddLifecycleRead(ref region.Ref) {
	if !ref.Class.Deletable() {
		return
	}
	if r.Lifecycles == nil {
		r.Lifecycles = map[region.Class]map[string]*RowChange[Lifecycle]{}
	}
	if r.Lifecycles[ref.Class] == nil {
		r.Lifecycles[ref.Class] = map[string]*RowChange[Lifecycle]{}
	}
	addToReadSet(r.Lifecycles[ref.Class], ref.Key)
}

func (r *Rows) lifecycle(ref region.Ref) *Lifecycle { return &r.Lifecycles[ref.Class][ref.Key].New }

// AddMemberRead adds the tag or field m, and the Lifecycle of its record, to the read set.
func (r *Rows) AddMemberRead(class region.Class, m Member) {
	r.AddLifecycleRead(region.Ref{Class: class, Key: m.Key})
	if class == region.Tags {
		addToReadSet(r.Tags, m)
	} else {
		addToReadSet(r.Prefs, m)
	}
}

func addToReadSet[K comparable, T any](cells map[K]*RowChange[T], key K) {
	if cells[key] == nil {
		cells[key] = new(RowChange[T])
	}
}
