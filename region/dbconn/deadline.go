package dbconn

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// DefaultQueryTimeout ends a query that waits for a lock or a disk. A server that is gone is noticed sooner, by the monitor.
const DefaultQueryTimeout = 2 * time.Minute

// deadlines gives a deadline to each query, and to each wait for a pool, whose context has none. It is installed as
// pgx's tracer, because pgx runs every operation with the context that the tracer returns.
type deadlines struct{ timeout time.Duration }

// limitedContext has a deadline that begin has added.
type limitedContext struct {
	context.Context
	cancel context.CancelFunc
}

func (d deadlines) begin(ctx context.Context) context.Context {
	if _, ok := ctx.Deadline(); ok {
		return ctx
	}
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	return &limitedContext{ctx, cancel}
}

func (deadlines) end(ctx context.Context) {
	if limited, ok := ctx.(*limitedContext); ok {
		limited.cancel()
	}
}

func (d deadlines) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return d.begin(ctx)
}

func (d deadlines) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryEndData) {
	d.end(ctx)
}

func (d deadlines) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	return d.begin(ctx)
}

func (deadlines) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}

func (d deadlines) TraceBatchEnd(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchEndData) {
	d.end(ctx)
}

func (d deadlines) TraceAcquireStart(ctx context.Context, _ *pgxpool.Pool, _ pgxpool.TraceAcquireStartData) context.Context {
	return d.begin(ctx)
}

func (d deadlines) TraceAcquireEnd(ctx context.Context, _ *pgxpool.Pool, _ pgxpool.TraceAcquireEndData) {
	d.end(ctx)
}
