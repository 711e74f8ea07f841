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

// database is a region's Postgres: what is on its disk, and what is wrong with it.
type database struct {
	name  string // of the region
	event func(what string, c *store.Commit)
	drops func([]*region.Entry)

	mu       sync.Mutex
	changed  chan struct{} // closed and replaced when anything below changes
	tables   *tables       // nil in a new database
	identity int           // changes when a dump is restored
	run      int           // of the server; its transactions end with it
	cuts     int           // of connections, which leave the server's transactions alone
	down     bool
	full     bool
	stalled  time.Time            // until when nothing is written
	holder   *session             // has the region's lock
	dropped  map[string]bool      // peers that were de-registered at some time
	returned map[string]time.Time // when a peer was last saved as registered again
	alone    bool                 // no peer was registered at some time

	claims []region.Completeness // all that report.complete has shown
}

func newDatabase(name string, event func(string, *store.Commit)) *database {
	return &database{name: name, event: event, changed: make(chan struct{}), dropped: map[string]bool{}, returned: map[string]time.Time{}}
}

// change changes the database, and wakes who waits for that.
func (d *database) change(do func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	do()
	close(d.changed)
	d.changed = make(chan struct{})
}

// restart ends all connections and transactions, and may put other tables in place.
func (d *database) restart(down bool, restore func()) {
	d.change(func() {
		if d.run++; restore != nil {
			restore()
		}
		d.down = down
	})
}

// wait returns when ready, which is called with d locked, returns true, or with ctx's error.
func (d *database) wait(ctx context.Context, ready func() bool) error {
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

// stall keeps anything from being written for a time.
func (d *database) stall(lasts time.Duration) {
	d.change(func() { d.stalled = time.Now().Add(lasts) })
	time.AfterFunc(lasts, func() { d.change(func() {}) })
}

const (
	readTime   = 300 * time.Microsecond
	commitTime = 2 * time.Millisecond
)

var errDown = fmt.Errorf("%w: the connection to the database is refused or broken", region.ErrUnavailable)

// noRoom is what Postgres says of a full disk.
func noRoom() error {
	return fmt.Errorf("commit: %w", &pgconn.PgError{Code: "53100", SeverityUnlocalized: "ERROR", Message: "no space left on device"})
}

// head is the end of the region's log.
func (d *database) head() (h store.Head) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables != nil {
		h = d.tables.head
	}
	return h
}

// now are the tables as they are, without a wait for the disk; nil in a new database.
func (d *database) now() *tables {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.tables
}

// read returns the tables as a query finds them.
func (d *database) read() (*tables, error) {
	time.Sleep(readTime)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.down || d.tables == nil {
		return nil, errDown
	}
	return d.tables, nil
}

// write runs a transaction of the writer on the server.
func (d *database) write(run int, c *store.Commit, change func(*tables) error) error {
	time.Sleep(commitTime)
	d.event("commits", c)
	err := d.transact(run, change)
	if err == nil {
		d.event("committed", c)
	}
	return err
}

// transact changes the tables once the disk takes that.
func (d *database) transact(run int, change func(*tables) error) (err error) {
	_ = d.wait(context.Background(), func() bool { return d.run != run || !time.Now().Before(d.stalled) })
	d.change(func() {
		switch {
		case d.run != run:
			err = errDown
		case d.full:
			err = noRoom()
		default:
			next := d.tables.clone()
			if err = change(next); err == nil {
				d.tables = next
			}
		}
	})
	return err
}
