package writer

import (
	"context"
	"errors"

	"github.com/pangea-db/pangea/region"
)

// refillUnappliedQueues reads stored but unapplied entries from the inbox table, for each log whose queue in memory is empty.
func (w *Writer) refillUnappliedQueues(ctx context.Context) error {
	for origin, p := range w.session.Positions() {
		log := w.unappliedQueueOf(origin)
		if len(log.entries) > 0 || p.Applied == p.Stored || log.hasUnreadableEntry {
			continue
		}
		records, err := w.session.ReadReceivedEntries(ctx, origin, p.Applied+1, w.inboxPageBytes(log))
		if err != nil {
			return err
		}
		if err := log.addEncodedEntries(records, p.Applied+1); err != nil { // An unreadable entry is never skipped (I5).
			log.hasUnreadableEntry = true
			w.metrics.stoppedLogs.WithLabelValues(origin.Region).Set(1)
			w.cfg.Logger.Error("a log has stopped: an entry in the inbox cannot be read", region.EntryAttr(origin, p.Applied+1+uint64(len(log.entries))), "err", err)
		}
		w.prefetchInBackground(log)
		if log.lastDeps == nil && len(log.entries) > 0 {
			log.lastDeps = log.entries[len(log.entries)-1].Deps
			if last, found, _ := w.session.ReadLogEntry(ctx, origin, p.Stored); found { // An unreadable entry is reported when its turn comes.
				log.lastDeps = last.Deps
			}
		}
	}
	return nil
}

// inboxPageBytes returns how much of log is read back from the inbox, and prefetched, at once.
func (w *Writer) inboxPageBytes(log *unappliedQueue) int {
	rows := maxQueuedRows / 2
	if w.store.IsCold() {
		rows = rowsPerPart + w.rowsPerMergePart()
	}
	return min(rows*max(log.bytesPerRow, 16), w.cfg.MaxUnappliedBytesPerLog/2)
}

// addEncodedEntries decodes records from the inbox and appends them. They must begin with sequence number first.
func (l *unappliedQueue) addEncodedEntries(records []region.EncodedEntry, first uint64) error {
	if len(records) == 0 || records[0].Seq != first {
		return errors.New("it is missing")
	}
	for _, r := range records {
		e, err := region.Decode(r.Payload)
		if err != nil {
			return err
		}
		e.IsBulk = e.Seq <= l.lastBulkSeq // This includes the small entries between those of an import.
		l.add(e)
	}
	return nil
}
