package store

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/region"
)

var (
	// ErrUnknownOutcome: the connection broke while a commit was under way.
	ErrUnknownOutcome = errors.New("the commit's outcome is unknown")
	// ErrOtherRegion: the database belongs to another region.
	ErrOtherRegion = errors.New("the database belongs to another region")
	// ErrEncoding: the database cannot store all Unicode characters.
	ErrEncoding = errors.New("the database must have the encoding UTF8")
)

// fencedCode is raised by advance_head.
const fencedCode = "PF001"

// Refused reports whether the database refused a statement for its data: it would do so again, but
// might accept another write. The classes are data exceptions, violated constraints and exceeded limits.
func Refused(err error) bool {
	code := postgres(err).Code
	return strings.HasPrefix(code, "22") || strings.HasPrefix(code, "23") || strings.HasPrefix(code, "54")
}

// Denied reports whether a trigger or a missing privilege has stopped a statement. A new connection would not help.
func Denied(err error) bool {
	code := postgres(err).Code
	return Failed(err) && (strings.HasPrefix(code, "P0") || code == "42501")
}

// NoRoom reports whether the database's disk is full, or its provider has made it read-only before that. Nothing was
// committed, and the connection can be used further.
func NoRoom(err error) bool {
	code := postgres(err).Code
	return Failed(err) && (code == "53100" || code == "25006")
}

// Busy reports whether somebody else held the lock of a table for too long. Nothing was committed,
// and the connection can be used further.
func Busy(err error) bool { return Failed(err) && lockTimedOut(err) }

// Failed reports whether the database answered a statement with an error, of whatever class. Nothing was committed,
// and the connection can be used further. FATAL and PANIC do not count: they end it, maybe after the commit was written.
func Failed(err error) bool { return postgres(err).SeverityUnlocalized == "ERROR" }

// withheld reports whether the server, or the role's privileges, keep something back: hosted servers do.
func withheld(err error) bool {
	switch postgres(err).Code {
	case "42501", "55000", "0A000":
		return true
	}
	return false
}

func lockTimedOut(err error) bool { return postgres(err).Code == "55P03" }

// postgres returns the database's error, or an empty one if err is of another kind.
func postgres(err error) *pgconn.PgError {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e
	}
	return &pgconn.PgError{}
}

// commitError says how a transaction ended.
func commitError(err error) error {
	switch {
	case err == nil:
		return nil
	case postgres(err).Code == fencedCode:
		return fmt.Errorf("%w: %s", region.ErrFenced, postgres(err).Message)
	case Failed(err):
		return fmt.Errorf("commit: %w", err)
	default:
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
}

// outcome is commitError for a transaction of the session. If somebody cancels the wait for the standby,
// Postgres reports success, with a notice.
func (w *Session) outcome(err error) error {
	if err == nil && w.alone {
		return fmt.Errorf("%w: the wait for the standby was cancelled", ErrUnknownOutcome)
	}
	return commitError(err)
}

// listen looks for that notice by its routine, as its text depends on the server's language.
func (w *Session) listen(_ *pgconn.PgConn, n *pgconn.Notice) {
	w.alone = w.alone || n.Routine == "SyncRepWaitForLSN"
}

// unavailable marks a failed read; nil stays nil. The caller's own deadline is passed on as it is.
func unavailable(what string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%s: %w", what, err)
	default:
		return fmt.Errorf("%s: %w", what, NoEffect(err))
	}
}

// NoEffect wraps err in region.ErrUnavailable, which tells callers that nothing was written. If Postgres has refused
// a statement, the message says so instead of calling the database unavailable.
func NoEffect(err error) error {
	switch {
	case errors.Is(err, region.ErrUnavailable):
		return err
	case Failed(err):
		return statementError{err}
	}
	return fmt.Errorf("%w: %w", region.ErrUnavailable, err)
}

// statementError omits the error's detail, which may quote a user's row.
type statementError struct{ cause error }

func (e statementError) Error() string { return "the database refused a statement: " + e.cause.Error() }

func (e statementError) Unwrap() []error { return []error{region.ErrUnavailable, e.cause} }
