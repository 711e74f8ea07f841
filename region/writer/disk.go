package writer

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/internal/metric"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// fullDiskBackoff is the time between two attempts to write to a full disk. Each attempt uses WAL space, and
	// Postgres shuts down when that runs out.
	fullDiskBackoff = time.Second
	// diskRecoveredAfter is how long all writes must have succeeded before the disk no longer counts as full. A single
	// small write may succeed on a full disk.
	diskRecoveredAfter = 10 * time.Second
)

var (
	errDiskFull = fmt.Errorf("%w: the database's disk is full", region.ErrUnavailable)
	errReadOnly = fmt.Errorf("%w: the database is read-only", region.ErrUnavailable)
)

// diskState tracks whether the database's disk is full. A read-only database has the same effect on the writer.
type diskState struct {
	fullSince time.Time // when the disk became full, or zero if it has space
	retryAt   time.Time
	refusal   error // errDiskFull or errReadOnly
}

// noteDiskFull records that the disk is full.
func (w *Writer) noteDiskFull(err error) {
	now := time.Now()
	w.disk.retryAt = now.Add(fullDiskBackoff)
	w.scheduler.Suspend(schedule.Merges, w.disk.retryAt)
	refusal, message := errDiskFull, "THE DATABASE'S DISK IS FULL: writes are refused and nothing is applied until space is freed"
	if store.IsReadOnly(err) {
		refusal, message = errReadOnly, readOnlyMessage
	}
	if w.disk.refusal != refusal {
		w.disk.fullSince, w.disk.refusal = now, refusal
		w.metrics.diskFull.Set(metric.Bool(refusal == errDiskFull))
		w.cfg.Logger.Error(message, "err", err)
	}
}

const readOnlyMessage = "the database is read-only; writes are refused until its address leads to a server that accepts them"

// noteWriteSucceeded clears the state: that of a full disk only once writes have succeeded for diskRecoveredAfter.
func (w *Writer) noteWriteSucceeded() {
	switch {
	case w.disk.refusal == errReadOnly:
		w.cfg.Logger.Info("the database accepts writes again", "after", time.Since(w.disk.fullSince).Round(time.Second))
	case w.disk.refusal != nil && time.Since(w.disk.retryAt) > diskRecoveredAfter:
		w.cfg.Logger.Info("the database's disk has free space again", "after", time.Since(w.disk.fullSince).Round(time.Second))
	default:
		return
	}
	w.disk = diskState{}
	w.metrics.diskFull.Set(0)
}
