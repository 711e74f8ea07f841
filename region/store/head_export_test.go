package store

import "github.com/jackc/pgx/v5"

// CommitsBetweenHeadChecks is the number of commits after which Ping chooses the strategy again.
const CommitsBetweenHeadChecks = maxHeadVersionsPerPage

// UsesNewestFirst reports whether commits use bulk.NewestFirst.
func (w *Session) UsesNewestFirst() bool { return w.headLocation.versionsAccumulate }

// SetNewestFirst chooses the strategy of the next commits.
func (w *Session) SetNewestFirst(on bool) { w.headLocation.versionsAccumulate = on }

// Conn returns the session's connection.
func (w *Session) Conn() *pgx.Conn { return w.conn }
