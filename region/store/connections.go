package store

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/dbconn"
)

const (
	// DefaultConnections fits a stock max_connections several times, and the default pool of PgBouncer.
	DefaultConnections = 20
	// MinConnections is the lowest value of Config.MaxConnections.
	MinConnections = 9

	// wholeDatabaseTimeout is the deadline of work that takes longer the more data there is, such as a snapshot.
	wholeDatabaseTimeout = 24 * time.Hour
)

// connections divides the shared pool among its users.
type connections struct {
	owner    *dbconn.Owner
	pool     *pgxpool.Pool // the shared pool
	poolSize int

	prefetchSlots semaphore // leaves a quarter of the pool to reads

	// The next three give scans about half of the pool.
	auditSlots    semaphore // for digests and ledgers, which read whole tables
	pageReadSlots semaphore // for multi-record reads
	longCountSlot semaphore // for the one read that may count large sets or index ranges

	textQuerySlots semaphore // for PreloadTexts
}

func (c *connections) open(ctx context.Context, cfg Config) (err error) {
	c.poolSize = max(MinConnections, cmp.Or(cfg.MaxConnections, DefaultConnections)) - dbconn.ReservedConnections
	c.prefetchSlots = make(semaphore, c.poolSize*3/4)
	c.auditSlots, c.pageReadSlots = make(semaphore, max(1, c.poolSize/8)), make(semaphore, max(2, c.poolSize/4))
	c.longCountSlot, c.textQuerySlots = make(semaphore, 1), make(semaphore, 2)
	c.owner, err = dbconn.Open(ctx, dbconn.Config{
		DSN: cfg.DSN, PasswordFile: cfg.PasswordFile, ApplicationName: "region-" + cfg.Region, SharedPoolSize: c.poolSize, Logger: cfg.Logger,
	})
	if err == nil {
		c.pool = c.owner.Shared
	}
	return err
}

// Address returns user@host:port/database, without the password.
func (c *connections) Address() string { return c.owner.Address() }

// WhyUnreadable returns why readers cannot get a connection, or "" if they can. It runs no query.
func (c *connections) WhyUnreadable() string {
	if h := c.owner.Health(); h.IsUnreadable {
		return describeConnectError(h.ConnectError)
	}
	return ""
}

func describeConnectError(err error) string {
	return "new connections to the database fail: " + strings.Join(strings.Fields(err.Error()), " ")
}

func (c *connections) connectionProblems() (problems []region.Problem) {
	h := c.owner.Health()
	if h.IsReadOnly {
		problems = append(problems, region.Problem{
			Kind: "read-only", Detail: dbconn.ErrReadOnly.Error(),
			Remedy: "After a switchover, let the database's address lead to the new primary. Otherwise check its disk space and default_transaction_read_only. No restart is needed.",
		})
	}
	if h.ConnectError != nil {
		problems = append(problems, region.Problem{
			Kind: "connections", Detail: describeConnectError(h.ConnectError),
			Remedy: "Check that the server runs, the password's file, and max_connections. No restart is needed.",
		})
	}
	return problems
}

// poolForLogs returns the shared pool if it has an idle connection, and else the reserved one. Replication thus never waits for reads.
func (c *connections) poolForLogs() *pgxpool.Pool {
	if stat := c.pool.Stat(); stat.IdleConns() > 0 {
		return c.pool
	}
	return c.owner.Logs
}

// semaphore limits concurrent work to its capacity, and serves waiters in order.
type semaphore chan struct{}

func (s semaphore) acquire(ctx context.Context) error {
	select {
	case s <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s semaphore) release() { <-s }
