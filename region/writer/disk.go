package writer

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
)

const (
	// fullDiskBackoff is the time between two attempts to write to a full disk. Each attempt uses WAL space, and
	// Postgres shuts down when that runs out.
	fullPause = time.Second
	// diskRecoveredAfter is how long all writes must have succeeded before the disk no longer counts as full. A single
	// small write may succeed on a full disk.
	roomAfter = 10 * time.Second
)

var errNoRoom = fmt.Errorf("%w: the database's disk is full", region.ErrUnavailable)

// diskState tracks whether the database's disk is full.
type disk struct {
	since   time.Time // when the disk became full, or zero if it has space
	retryAt time.Time
}

// ranOut records that the disk is full.
func (w *Writer) ranOut(err error) {
	now := time.Now()
	w.disk.retryAt = now.Add(fullPause)
	w.mergeAt = w.disk.retryAt
	if w.disk.since.IsZero() {
		w.disk.since = now
		w.metrics.diskFull.Set(1)
		w.cfg.Logger.Error("THE DATABASE'S DISK IS FULL: writes are refused and nothing is applied until there is room", "err", err)
	}
}

// noteWriteSucceeded clears the full-disk state once writes have succeeded for diskRecoveredAfter.
func (w *Writer) hasRoom() {
	if !w.disk.since.IsZero() && time.Since(w.disk.retryAt) > roomAfter {
		w.cfg.Logger.Info("the database's disk has room again", "after", time.Since(w.disk.since).Round(time.Second))
		w.disk = disk{}
		w.metrics.diskFull.Set(0)
	}
}
