package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// DefaultConnections fits a stock max_connections several times, and the default pool of PgBouncer.
	DefaultConnections = 20
	// MinConnections is the lowest value of Config.MaxConnections.
	MinConnections = 9
	// reservedConnections are those of the writer, the logs and the election.
	reservedConnections = 3
)

// connections holds the readers' pools, and divides the shared one among its users.
type connections struct {
	pool     *pgxpool.Pool
	logPool  *pgxpool.Pool // see poolForLogs
	votePool *pgxpool.Pool
	poolSize int

	prefetchSlots semaphore // leaves a quarter of the pool to reads

	// The next three give scans about half of the pool.
	auditSlots    semaphore // for digests and ledgers, which read whole tables
	pageReadSlots semaphore // for multi-record reads
	longCountSlot semaphore // for the one read that may count large sets or index ranges

	textQuerySlots semaphore // for PreloadTexts
}

func (c *connections) open(ctx context.Context, cfg *pgxpool.Config, total int) (err error) {
	c.poolSize = total - reservedConnections
	c.prefetchSlots = make(semaphore, c.poolSize*3/4)
	c.auditSlots, c.pageReadSlots = make(semaphore, max(1, c.poolSize/8)), make(semaphore, max(2, c.poolSize/4))
	c.longCountSlot, c.textQuerySlots = make(semaphore, 1), make(semaphore, 2)
	for pool, size := range map[**pgxpool.Pool]int{&c.pool: c.poolSize, &c.logPool: 1, &c.votePool: 1} {
		sized := cfg.Copy()
		sized.MaxConns, sized.MinConns = int32(size), 1
		if *pool, err = pgxpool.NewWithConfig(ctx, sized); err != nil {
			return fmt.Errorf("open the readers' pool: %w", err)
		}
	}
	return nil
}

func (c *connections) forEachPool(do func(*pgxpool.Pool)) {
	do(c.pool)
	do(c.logPool)
	do(c.votePool)
}

// poolForLogs returns the shared pool if it has an idle connection, and else the reserved one. Replication thus never waits for reads.
func (c *connections) poolForLogs() *pgxpool.Pool {
	if stat := c.pool.Stat(); stat.IdleConns() > 0 {
		return c.pool
	}
	return c.logPool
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
