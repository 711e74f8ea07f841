package writer

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
)

const (
	// fullDiskBackoff is the time between two attempts to write to a full disk. Each attempt uses WAL space, and
	// Postgres shuts down when that runs out.
	fullDiskBackoff = time.Second
	// diskRecoveredAfter is how long all writes must have succeeded before the disk no longer counts as full. A single
	// small write may succeed on a full disk.
	diskRecoveredAfter = 10 * time.Second
)

var errDiskFull = fmt.Errorf("%w: the database's disk is full", region.ErrUnavailable)

// diskState tracks whether the database's disk is full.
type diskState struct {
	fullSince time.Time // when the disk became full, or zero if it has space
	retryAt   time.Time
}

// noteDiskFull records that the disk is full.
func (w *Writer) noteDiskFull(err error) {
	now := time.Now()
	w.disk.retryAt = now.Add(fullDiskBackoff)
	w.scheduler.Suspend(schedule.Merges, w.disk.retryAt)
	if w.disk.fullSince.IsZero() {
		w.disk.fullSince = now
		w.metrics.diskFull.Set(1)
		w.cfg.Logger.Error("THE DATABASE'S DISK IS FULL: writes are refused and nothing is applied until space is freed", "err", err)
	}
}

// noteWriteSucceeded clears the full-disk state once writes have succeeded for diskRecoveredAfter.
func (w *Writer) noteWriteSucceeded() {
	if !w.disk.fullSince.IsZero() && time.Since(w.disk.retryAt) > diskRecoveredAfter {
		w.cfg.Logger.Info("the database's disk has free space again", "after", time.Since(w.disk.fullSince).Round(time.Second))
		w.disk = diskState{}
		w.metrics.diskFull.Set(0)
	}
}
