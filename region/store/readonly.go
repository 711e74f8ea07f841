package store

import "context"

// IsReadOnly reports whether the session was opened on a read-only primary. It then holds the lock and can enable reads,
// but must not commit: the server may be a former primary, whose history a commit would fork.
func (w *Session) IsReadOnly() bool { return w.isReadOnly }

func (w *Session) unlessReadOnly(step func(context.Context) error) func(context.Context) error {
	if w.isReadOnly {
		return func(context.Context) error { return nil }
	}
	return step
}

func (w *Session) execUnlessReadOnly(ctx context.Context, sql string, args ...any) (err error) {
	if !w.isReadOnly {
		_, err = w.conn.Exec(ctx, sql, args...)
	}
	return err
}

// waitForStandby waits until the synchronous standby, if there is one, has all commits (I1). Postgres waits only in a
// transaction that has written to the WAL, and an empty message does that without changing any data.
func (w *Session) waitForStandby(ctx context.Context) error {
	var hasStandby bool
	err := w.conn.QueryRow(ctx, "select current_setting('synchronous_standby_names') <> ''").Scan(&hasStandby)
	if hasStandby {
		_, err = w.conn.Exec(ctx, "select pg_logical_emit_message(true, 'pangea', '')")
	}
	return w.checkCommitOutcome(err)
}
