package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/dbconn"
)

var (
	// ErrUnknownOutcome means that a commit is in doubt, usually because the connection broke during it.
	ErrUnknownOutcome = errors.New("the commit's outcome is unknown")
	// ErrOtherRegion means that the database belongs to another region.
	ErrOtherRegion = errors.New("the database belongs to another region")
	// ErrUnusableDSN means that the connection string can never work.
	ErrUnusableDSN = dbconn.ErrUnusableDSN
	// ErrReadOnly means that the server is a primary, but accepts no writes.
	ErrReadOnly = dbconn.ErrReadOnly
	// ErrEncoding means that the database cannot store all Unicode characters.
	ErrEncoding = errors.New("the database must have the encoding UTF8")
)

// fencedSQLState is the SQLSTATE that the SQL function advance_head raises when another process has written.
const fencedSQLState = "PF001"

// IsDataError reports whether Postgres rejected a statement because of its data: a data exception, a constraint
// violation or an exceeded limit. A retry would fail again, but other writes may succeed.
func IsDataError(err error) bool {
	code := asPgError(err).Code
	return strings.HasPrefix(code, "22") || strings.HasPrefix(code, "23") || strings.HasPrefix(code, "54")
}

// IsStatementDenied reports whether a trigger or a missing privilege stopped a statement. Reconnecting would not help.
func IsStatementDenied(err error) bool {
	code := asPgError(err).Code
	return IsStatementError(err) && (strings.HasPrefix(code, "P0") || code == "42501")
}

// IsDiskFull reports whether the database's disk is full, or the database is read-only, which has the same effect on
// writes. Nothing was committed, and the connection is still usable.
func IsDiskFull(err error) bool {
	code := asPgError(err).Code
	return IsStatementError(err) && (code == "53100" || code == "25006")
}

// IsReadOnly reports whether a statement or a connection attempt failed because the database is read-only.
func IsReadOnly(err error) bool {
	return asPgError(err).Code == "25006" || errors.Is(err, dbconn.ErrReadOnly)
}

// IsUnsuitable reports whether the region can never use the database that its connection string names.
func IsUnsuitable(err error) bool {
	return errors.Is(err, ErrOtherRegion) || errors.Is(err, ErrUnusableDSN) || errors.Is(err, ErrEncoding)
}

// IsLockTimeout reports whether a statement timed out waiting for a lock. Nothing was committed, and the connection is
// still usable.
func IsLockTimeout(err error) bool { return IsStatementError(err) && lockTimedOut(err) }

// IsStatementError reports whether Postgres returned an error of severity ERROR. Nothing was committed, and the
// connection is still usable. FATAL and PANIC do not count: they close the connection, possibly after the commit was
// written.
func IsStatementError(err error) bool { return asPgError(err).SeverityUnlocalized == "ERROR" }

// isFunctionUnavailable reports whether a function is unavailable on this server or to this role, as is common on hosted
// Postgres.
func isFunctionUnavailable(err error) bool {
	return slices.Contains([]string{"42501", "55000", "0A000"}, asPgError(err).Code)
}

func isUniqueViolation(err error) bool {
	return IsStatementError(err) && asPgError(err).Code == "23505"
}

func lockTimedOut(err error) bool { return asPgError(err).Code == "55P03" }

// asPgError returns the Postgres error in err's chain, or an empty PgError if there is none.
func asPgError(err error) *pgconn.PgError {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e
	}
	return &pgconn.PgError{}
}

// classifyCommitError classifies the error of a transaction as fenced, aborted, or of unknown outcome.
func classifyCommitError(err error) error {
	switch {
	case err == nil:
		return nil
	case asPgError(err).Code == fencedSQLState:
		return fmt.Errorf("%w: %s", region.ErrFenced, asPgError(err).Message)
	case IsStatementError(err):
		return fmt.Errorf("commit: %w", err)
	default:
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
}

// checkFencedUpdate checks the result of an update that applies only if no other process has committed since this
// session did. It returns region.ErrFenced if the update changed no row.
func checkFencedUpdate(action string, tag pgconn.CommandTag, err error) error {
	if err == nil && tag.RowsAffected() == 0 {
		return fmt.Errorf("%s: %w", action, region.ErrFenced)
	}
	return wrapUnavailable(action, err)
}

// checkCommitOutcome classifies the result of a commit. If the wait for the synchronous standby was cancelled, the
// outcome is unknown even though Postgres reports success.
func (w *Session) checkCommitOutcome(err error) error {
	if err == nil && w.standbyWaitCancelled {
		return fmt.Errorf("%w: the wait for the standby was cancelled", ErrUnknownOutcome)
	}
	return classifyCommitError(err)
}

// onNotice records a notice that the wait for the synchronous standby was cancelled. It matches the name of the
// reporting routine, because the message text is localized.
func (w *Session) onNotice(_ *pgconn.PgConn, n *pgconn.Notice) {
	w.standbyWaitCancelled = w.standbyWaitCancelled || n.Routine == "SyncRepWaitForLSN"
}

// wrapUnavailable prefixes err with the failed action and wraps it in region.ErrUnavailable. Context errors only get
// the prefix. It returns nil if err is nil.
func wrapUnavailable(action string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%s: %w", action, err)
	default:
		return fmt.Errorf("%s: %w", action, WrapAsNothingWritten(err))
	}
}

// WrapAsNothingWritten wraps err in region.ErrUnavailable, which promises callers that nothing was written. If Postgres
// rejected a statement, the message says so instead of calling the database unavailable.
func WrapAsNothingWritten(err error) error {
	switch {
	case errors.Is(err, region.ErrUnavailable):
		return err
	case IsStatementError(err):
		return statementError{err}
	}
	return fmt.Errorf("%w: %w", region.ErrUnavailable, err)
}

// statementError is a region.ErrUnavailable caused by a rejected statement. Its message omits the Postgres DETAIL
// field, which may quote a user's row.
type statementError struct{ cause error }

func (e statementError) Error() string { return "the database refused a statement: " + e.cause.Error() }

func (e statementError) Unwrap() []error { return []error{region.ErrUnavailable, e.cause} }
