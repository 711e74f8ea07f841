package dbconn

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

var (
	// ErrUnusableDSN means that the connection string can never work: it has an invalid setting, or points to a connection
	// pooler.
	ErrUnusableDSN = errors.New("the database refuses its address: check -postgres, or postgres in topology.yaml")

	errPoolerUnsupported = fmt.Errorf("%w: a pooler, such as PgBouncer, is between the region and the database: write the address of the database itself", ErrUnusableDSN)
)

// classifyConnectError returns ErrUnusableDSN if the server rejected a connection setting, and err otherwise.
func classifyConnectError(err error) error {
	e, isFromServer := errors.AsType[*pgconn.PgError](err)
	switch {
	case !isFromServer:
	case strings.HasPrefix(e.Message, "unsupported startup parameter"): // Match the text, because PgBouncer uses one code for all errors.
		return fmt.Errorf("%w: %s", errPoolerUnsupported, e.Message)
	case e.File == "guc.c", e.Code == "42704", e.Code == "42601", e.Code == "22023":
		return fmt.Errorf("%w: %s", ErrUnusableDSN, e.Message)
	}
	return err
}

// checkNoConnectionPooler returns an error if a pooler may send the statements of conn to different Postgres backends. The region's
// advisory lock belongs to a single backend.
func (o *Owner) checkNoConnectionPooler(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	first, err := queryBackendPID(ctx, conn)
	if err != nil || first == conn.PgConn().PID() { // Equal PIDs mean a direct connection: a pooler announces a made-up PID.
		return err
	}
	// Occupy the idle Postgres backend from a second connection, so that a pooler must move conn to another backend.
	// Try three times, because concurrent reads may interfere.
	for range 3 {
		tx, err := o.Shared.Begin(ctx)
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()
		if next, err := queryBackendPID(ctx, conn); err != nil {
			return err
		} else if next != first {
			return errPoolerUnsupported
		}
	}
	return nil
}

// queryBackendPID returns the process ID of the Postgres backend that executes a statement on conn.
func queryBackendPID(ctx context.Context, conn *pgx.Conn) (pid uint32, err error) {
	err = conn.QueryRow(ctx, "select pg_backend_pid()", pgx.QueryExecModeExec).Scan(&pid)
	return pid, err
}
