package simulation

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// unappliedEntries returns the entries that are stored but not yet applied, in order within each log.
func (t *tables) unappliedEntries() (records []region.EncodedEntry) {
	for _, log := range t.appliedVector().Origins() {
		if p, other := t.logPositions[log]; other {
			for _, e := range t.entriesFrom(log, p.Applied+1) {
				records = append(records, region.EncodedEntry{Seq: e.Seq, Payload: e.Payload})
			}
		}
	}
	return records
}

// firstPageOfEntries returns leading entries until their size reaches maxBytes, and at least one unless entries is empty.
func firstPageOfEntries(entries []*region.Entry, maxBytes int) (records []region.EncodedEntry) {
	for _, e := range entries[:min(len(entries), 1000)] {
		if len(records) > 0 && maxBytes <= 0 {
			break
		}
		maxBytes -= len(e.Payload)
		records = append(records, region.EncodedEntry{Seq: e.Seq, Payload: e.Payload})
	}
	return records
}

// ReadLog implements node.Store.
func (d *simStore) ReadLog(_ context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error) {
	t, err := d.readLatest()
	if err != nil {
		return nil, err
	}
	records, stored := firstPageOfEntries(t.entriesFrom(log, from), maxBytes), t.logPositions[log].Stored
	if log == t.logHead.Origin {
		stored = t.logHead.Seq
	}
	if len(records) > 0 && records[0].Seq != from || len(records) == 0 && from <= stored {
		return nil, fmt.Errorf("%w: %s from %d", region.ErrTrimmed, log, from)
	}
	return records, nil
}

// FirstRetainedSeqs implements node.Store.
func (d *simStore) FirstRetainedSeqs(context.Context) (crdt.Vector, error) {
	t, err := d.readLatest()
	if err != nil {
		return nil, err
	}
	floors := crdt.Vector{t.logHead.Origin: t.logHead.Seq + 1}
	for log, p := range t.logPositions {
		floors[log] = p.Stored + 1
	}
	for log, kept := range t.entries {
		if len(kept) > 0 {
			floors[log] = kept[0].Seq
		}
	}
	return floors, nil
}

// DropLogPartitionsBelow implements node.Store. As in Postgres, it drops only whole table partitions of log entries.
func (d *simStore) DropLogPartitionsBelow(_ context.Context, log crdt.Origin, keep uint64, ended bool) (dropped int, err error) {
	var had, has []*region.Entry
	err = d.editTables(func(t *tables) {
		kept, keep := t.entries[log], t.firstSeqToKeep(log, keep)
		had = kept
		defer func() { has = t.entries[log] }()
		if ended && t.logPositions[log].Stored < keep && log != t.logHead.Origin {
			delete(t.entries, log)
			delete(t.lastSeqWithPartition, log)
			return
		}
		for len(kept) > 0 {
			next := (kept[0].Seq/d.partitionSize + 1) * d.partitionSize
			if next > keep || t.lastSeqWithPartition[log] < next {
				break
			}
			kept = t.entriesFrom(log, next)
			t.entries[log] = kept
		}
	})
	d.onEntriesDropped(had[:len(had)-len(has)])
	return 0, err
}

// firstSeqToKeep returns where a trimmed log must begin: at keepFromSeq, or earlier if unapplied entries precede that.
func (t *tables) firstSeqToKeep(log crdt.Origin, keepFromSeq uint64) uint64 {
	if p := t.logPositions[log]; p.Applied < p.Stored {
		return min(keepFromSeq, p.Applied+1)
	}
	return keepFromSeq
}

// DeleteOldLogEntries implements node.Store.
func (d *simStore) DeleteOldLogEntries(_ context.Context, log crdt.Origin, keep uint64, from, until time.Time, limit int64) (int64, error) {
	var aged []*region.Entry
	err := d.editTables(func(t *tables) {
		for _, e := range t.entries[log] {
			if e.Seq >= t.firstSeqToKeep(log, keep) || int64(len(aged)) == limit || !e.CommittedAt.Before(from) && !e.CommittedAt.After(until) {
				break
			}
			aged = append(aged, e)
		}
		if len(aged) > 0 {
			t.entries[log] = t.entries[log][len(aged):]
		}
	})
	d.onEntriesDropped(aged)
	return int64(len(aged)), err
}
