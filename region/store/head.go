package store

import (
	"context"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pangea-db/pangea/internal/bulk"
)

// newestHeadSQL follows FROM in a query for the row of log_head. The backward index scan finds the current version
// without visiting those that an old snapshot keeps.
const newestHeadSQL = "log_head order by one desc limit 1"

const (
	headIsUnchangedSQL = "epoch = $1::bigint and cycle = $2::bigint"
	setHeadSQL         = "writer = $3, seq = $4, ordinal = $5, checksum = $6, clock = $7"
	callAdvanceHeadSQL = "advance_head($1::int, $2, $3, $4, $5, $6, $7)"
)

// Both statements update log_head. If another process has written, they abort the transaction by calling the SQL
// function advance_head (I12). The call is conditional because it slows a small transaction by 10%.
var (
	updateHead = bulk.Single("update log_head set cycle = case when " + headIsUnchangedSQL + " then cycle + 1 else " + callAdvanceHeadSQL + "::text::bigint end, " + setHeadSQL + " where one")

	updateNewestHead = bulk.Single("with updated as (update log_head set cycle = cycle + 1, " + setHeadSQL +
		" where ctid = (select ctid from " + newestHeadSQL + ") and " + headIsUnchangedSQL + " returning one)" +
		" select " + callAdvanceHeadSQL + " where not exists (select from updated)")
)

func (w *Session) queueLogHeadUpdate(b *bulk.Batch, next LogHead) {
	update := updateHead
	if w.headLocation.versionsAccumulate {
		update = updateNewestHead
	}
	b.Add(update, int64(w.head.Origin.Epoch), w.head.CommitCount, w.id[:], next.Seq, next.Ordinal, next.Checksum[:], int64(next.MaxPurgedStamp))
}

// maxHeadVersionsPerPage is more than the number of versions of the row of log_head that fit into a page.
const maxHeadVersionsPerPage = 100

// headLocation detects that Postgres cannot remove old row versions, as during a dump, a long report, or a query on a
// standby with hot_standby_feedback. The row of log_head stays in its page as long as that page can be pruned.
type headLocation struct {
	page               uint32
	commitCount        int64 // the commit count at which the row was last located
	versionsAccumulate bool
}

// Ping checks that the connection is alive, and hence that the session still holds the lock. After new commits, it also
// finds out whether old row versions accumulate, which changes how the next commits find their rows.
func (w *Session) Ping(ctx context.Context) error {
	if w.head.CommitCount-w.headLocation.commitCount < maxHeadVersionsPerPage {
		return wrapUnavailable("ping", w.conn.Ping(ctx))
	}
	var at pgtype.TID
	err := w.conn.QueryRow(ctx, "select ctid from "+newestHeadSQL).Scan(&at)
	if err == nil {
		w.headLocation = headLocation{page: at.BlockNumber, commitCount: w.head.CommitCount, versionsAccumulate: at.BlockNumber != w.headLocation.page}
	} else if IsLockTimeout(err) {
		return nil
	}
	return wrapUnavailable("ping", err)
}
