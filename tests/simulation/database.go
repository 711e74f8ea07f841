package simulation

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// database simulates a region's Postgres server: its stored tables and its current faults.
type database struct {
	name             string // the name of the region
	onEvent          func(what string, c *store.Commit)
	onEntriesDropped func([]*region.Entry)

	mu                    sync.Mutex
	changed               chan struct{} // closed and replaced to wake waiters whenever the database's state changes
	tables                *tables       // the stored data; nil until the first session creates the tables
	instanceID            int           // identifies this database instance; changes when it is destroyed or restored from a dump
	restartCount          int           // incremented by each restart, which aborts running transactions
	disconnectCount       int           // incremented when connections are cut, which does not abort running transactions
	down                  bool
	diskFull              bool
	stalledUntil          time.Time            // the time until which writes block
	lockHolder            *writerSession       // the session that holds the region's writer lock
	everDeregisteredPeers map[string]bool      // the peers for which the region has at some time stopped retaining its log
	reregisteredAt        map[string]time.Time // for each de-registered peer, when the region last resumed retaining its log for that peer
	ranWithoutPeers       bool                 // whether all peers were de-registered at some time

	publishedWatermarks []region.WriteWatermarks // every completeness watermark that the region has published in the SQL view report.complete
}

func newDatabase(name string, event func(string, *store.Commit)) *database {
	return &database{name: name, onEvent: event, changed: make(chan struct{}), everDeregisteredPeers: map[string]bool{}, reregisteredAt: map[string]time.Time{}}
}

// updateAndNotify calls do with the database locked, and wakes the goroutines in waitUntil.
func (d *database) updateAndNotify(do func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	do()
	close(d.changed)
	d.changed = make(chan struct{})
}

// restart ends all connections and transactions. It calls restore, if not nil, to replace the tables, and leaves the
// server stopped if down is true.
func (d *database) restart(down bool, restore func()) {
	d.updateAndNotify(func() {
		if d.restartCount++; restore != nil {
			restore()
		}
		d.down = down
	})
}

// waitUntil blocks until ready returns true or ctx ends. It calls ready with the database locked.
func (d *database) waitUntil(ctx context.Context, ready func() bool) error {
	for {
		d.mu.Lock()
		ok, changed := ready(), d.changed
		d.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// stall blocks all writes for the given duration.
func (d *database) stall(duration time.Duration) {
	d.updateAndNotify(func() { d.stalledUntil = time.Now().Add(duration) })
	time.AfterFunc(duration, func() { d.updateAndNotify(func() {}) })
}

const (
	readLatency   = 300 * time.Microsecond
	commitLatency = 2 * time.Millisecond
)

var errDatabaseDown = fmt.Errorf("%w: the connection to the database is refused or broken", region.ErrUnavailable)

// diskFullError returns the error that Postgres reports when its disk is full.
func diskFullError() error {
	return fmt.Errorf("commit: %w", &pgconn.PgError{Code: "53100", SeverityUnlocalized: "ERROR", Message: "no space left on device"})
}

// logHead returns the head of the region's own log.
func (d *database) logHead() (h store.LogHead) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables != nil {
		h = d.tables.logHead
	}
	return h
}

// currentTables returns the tables without simulated latency or faults. It returns nil for a new database.
func (d *database) currentTables() *tables {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.tables
}

// readTables returns the tables after the simulated latency of a query, or an error if the server is down.
func (d *database) readTables() (*tables, error) {
	time.Sleep(readLatency)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.down || d.tables == nil {
		return nil, errDatabaseDown
	}
	return d.tables, nil
}

// runWriterTransaction runs change as a transaction with simulated latency. It fires triggers before and after the
// commit.
func (d *database) runWriterTransaction(restartsAtConnect int, c *store.Commit, change func(*tables) error) error {
	time.Sleep(commitLatency)
	d.onEvent("commits", c)
	err := d.transact(restartsAtConnect, change)
	if err == nil {
		d.onEvent("committed", c)
	}
	return err
}

// transact waits until the database is not stalled, and applies change atomically. It fails if the server has restarted
// or the disk is full.
func (d *database) transact(restartsAtConnect int, change func(*tables) error) (err error) {
	_ = d.waitUntil(context.Background(), func() bool { return d.restartCount != restartsAtConnect || !time.Now().Before(d.stalledUntil) })
	d.updateAndNotify(func() {
		switch {
		case d.restartCount != restartsAtConnect:
			err = errDatabaseDown
		case d.diskFull:
			err = diskFullError()
		default:
			next := d.tables.clone()
			if err = change(next); err == nil {
				d.tables = next
			}
		}
	})
	return err
}
