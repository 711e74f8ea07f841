package store

import (
	"context"
	"fmt"
	"strings"
)

// databaseIdentityExprs are SQL expressions that identify a database, most precise first. The first one that the server
// permits is used. The identity changes when a dump is restored, a standby is promoted or a template is copied. It does
// not change when the cluster's files are copied.
var databaseIdentityExprs = []string{
	"(select system_identifier from pg_control_system()) || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '/' || " + objectIDsExpr,
	"(select system_identifier from pg_control_system()) || '//' || " + objectIDsExpr,
	"'//' || " + objectIDsExpr,
}

const objectIDsExpr = "(select oid from pg_database where datname = current_database()) || '/' || 'log_head'::regclass::oid"

// rolledBackDatabaseMarker replaces the stored database identity when a rollback is detected. It matches no real
// database, so the rollback is detected again after a restart.
const rolledBackDatabaseMarker = "x/x/x/x"

// checkDatabaseIdentity detects whether the database was replaced, for example by a restored dump. It compares the database's
// identity with the stored one, and records any mismatch in the session.
func (w *Session) checkDatabaseIdentity(ctx context.Context) (err error) {
	var was, is string
	for _, w.databaseIdentitySQL = range databaseIdentityExprs {
		if err = w.conn.QueryRow(ctx, "select stream, identity, "+w.databaseIdentitySQL+" from log_head").Scan(&w.streamID, &was, &is); !isFunctionUnavailable(err) {
			break
		}
	}
	switch {
	case err == nil && was == "":
		_, err = w.conn.Exec(ctx, "update log_head set identity = $1", is)
	case err == nil && was == rolledBackDatabaseMarker:
		w.databaseMismatchReason = "the database is marked as an older copy"
	case err == nil && !sameDatabase(was, is):
		w.databaseMismatchReason = fmt.Sprintf("the log was begun in database %s and this is %s", was, is)
		w.databaseMoved = true
	}
	if err == nil {
		err = w.checkLastVote(ctx)
	}
	return wrapUnavailable("identify the database", err)
}

// checkLastVote checks that the database has this process's last vote. A standby can lack it although it has
// all commits of the writer, because the election saves its votes on another connection (I10). An unchanged identity
// does not rule that out, because some servers hide their timeline.
func (w *Session) checkLastVote(ctx context.Context) error {
	var lost bool
	err := w.conn.QueryRow(ctx, "select coalesce(max(cycle), 0) < $1 from vote", w.store.savedVoteRevision.Load()).Scan(&lost)
	if lost {
		w.databaseMismatchReason, w.databaseMoved = "the database lacks the region's last vote", false
	}
	return err
}

// sameDatabase reports whether two identities match. It ignores components that are empty in either, because a server's
// permissions may change over time.
func sameDatabase(was, is string) bool {
	a, b := strings.Split(was, "/"), strings.Split(is, "/")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] && a[i] != "" && b[i] != "" {
			return false
		}
	}
	return true
}

// DatabaseMismatchReason returns why the database appears to have been replaced or restored, or "" if it does not.
func (w *Session) DatabaseMismatchReason() string { return w.databaseMismatchReason }

// DatabaseMoved reports whether a changed identity is the only DatabaseMismatchReason. The database may then be complete.
func (w *Session) DatabaseMoved() bool { return w.databaseMoved }

// AdoptDatabase stores the identity of a moved database. It returns region.ErrFenced if another process has written.
func (w *Session) AdoptDatabase(ctx context.Context) error {
	tag, err := w.conn.Exec(ctx, "update log_head set identity = case when identity = $2 then identity else "+w.databaseIdentitySQL+" end where cycle = $1",
		w.head.CommitCount, rolledBackDatabaseMarker)
	if err := checkFencedUpdate("save the database's identity", tag, err); err != nil {
		return err
	}
	w.databaseMismatchReason, w.databaseMoved = "", false
	return nil
}

// StreamID identifies the stream with which the database was last used. It is "" if none is stored.
func (w *Session) StreamID() string { return w.streamID }

// SetStreamID stores with which stream the database is used. It returns region.ErrFenced if another process has written.
func (w *Session) SetStreamID(ctx context.Context, id string) error {
	tag, err := w.conn.Exec(ctx, "update log_head set stream = $2 where cycle = $1", w.head.CommitCount, id)
	if err := checkFencedUpdate("save the stream's ID", tag, err); err != nil {
		return err
	}
	w.streamID = id
	return nil
}
