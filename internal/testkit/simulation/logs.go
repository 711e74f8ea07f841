package simulation

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// unapplied returns the entries that are stored but not yet applied, in order within each log.
func (t *tables) unapplied() (records []region.EncodedEntry) {
	for _, log := range t.applied().Origins() {
		if p, other := t.positions[log]; other {
			for _, e := range t.entriesFrom(log, p.Applied+1) {
				records = append(records, region.EncodedEntry{Seq: e.Seq, Payload: e.Payload})
			}
		}
	}
	return records
}

// page returns leading entries until their size reaches maxBytes, and at least one unless entries is empty.
func page(entries []*region.Entry, maxBytes int) (records []region.EncodedEntry) {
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
	records, stored := page(t.entriesFrom(log, from), maxBytes), t.positions[log].Stored
	if log == t.head.Origin {
		stored = t.head.Seq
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
	floors := crdt.Vector{t.head.Origin: t.head.Seq + 1}
	for log, p := range t.positions {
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
	err = d.edit(func(t *tables) {
		kept, keep := t.entries[log], t.keepFrom(log, keep)
		had = kept
		defer func() { has = t.entries[log] }()
		if ended && t.positions[log].Stored < keep && log != t.head.Origin {
			delete(t.entries, log)
			delete(t.partitionedUpTo, log)
			return
		}
		for len(kept) > 0 {
			next := (kept[0].Seq/d.partitionSize + 1) * d.partitionSize
			if next > keep || t.partitionedUpTo[log] < next {
				break
			}
			kept = t.entriesFrom(log, next)
			t.entries[log] = kept
		}
	})
	d.onDrop(had[:len(had)-len(has)])
	return 0, err
}

// firstSeqToKeep returns the sequence number keep, lowered if necessary so that trimming the log spares the entries
// that are not yet applied.
func (t *tables) keepFrom(log crdt.Origin, keep uint64) uint64 {
	if p := t.positions[log]; p.Applied < p.Stored {
		return min(keep, p.Applied+1)
	}
	return keep
}

// DeleteOldLogEntries implements node.Store.
func (d *simStore) DeleteOldLogEntries(_ context.Context, log crdt.Origin, keep uint64, from, until time.Time, limit int64) (int64, error) {
	var aged []*region.Entry
	err := d.edit(func(t *tables) {
		for _, e := range t.entries[log] {
			if e.Seq >= t.keepFrom(log, keep) || int64(len(aged)) == limit || !e.CommittedAt.Before(from) && !e.CommittedAt.After(until) {
				break
			}
			aged = append(aged, e)
		}
		if len(aged) > 0 {
			t.entries[log] = t.entries[log][len(aged):]
		}
	})
	d.onDrop(aged)
	return int64(len(aged)), err
}
