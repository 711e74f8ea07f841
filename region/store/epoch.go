package store

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// identities are which database this is: cluster, timeline and objects. A restored dump, a promoted standby
// and a copy made from a template differ in one of them; a file copy of the whole cluster does not. The first
// that the server permits is used: some hosted ones do not tell the position of their write-ahead log.
var identities = []string{
	"(select system_identifier from pg_control_system()) || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '/' || " + objects,
	"(select system_identifier from pg_control_system()) || '//' || " + objects,
	"'//' || " + objects,
}

const objects = "(select oid from pg_database where datname = current_database()) || '/' || 'log_head'::regclass::oid"

// markedOlder is the identity of no database. It marks an older copy, whose log must end.
const markedOlder = "x/x/x/x"

// identify compares the database with the one in which its log was begun.
func (w *Session) identify(ctx context.Context) (err error) {
	var was, is string
	for _, w.identity = range identities {
		if err = w.conn.QueryRow(ctx, "select identity, "+w.identity+" from log_head").Scan(&was, &is); !withheld(err) {
			break
		}
	}
	switch {
	case err == nil && was == "":
		_, err = w.conn.Exec(ctx, "update log_head set identity = $1", is)
	case err == nil && was == markedOlder:
		w.moved = "the database is marked as an older copy"
	case err == nil && !sameDatabase(was, is):
		w.moved = fmt.Sprintf("the log was begun in database %s and this is %s", was, is)
	}
	return unavailable("identify the database", err)
}

// sameDatabase compares two identities by what both have: a server may tell more at one time than at another.
func sameDatabase(was, is string) bool {
	a, b := strings.Split(was, "/"), strings.Split(is, "/")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] && a[i] != "" && b[i] != "" {
			return false
		}
	}
	return true
}

// Moved says why this cannot be the database that the log was begun in; "" if it may be.
func (w *Session) Moved() string { return w.moved }

// Doubt is what speaks against the database having all that the region wrote.
func (w *Session) Doubt() region.Doubt { return w.doubt }

// SetDoubt stores a doubt. In an older copy all peers become registered again, as those that are not may
// have been taken back since, and the region's vote is forgotten. Later sessions count as Moved until an epoch begins.
// It returns region.ErrFenced if another process has written.
func (w *Session) SetDoubt(ctx context.Context, d region.Doubt) error {
	tag, err := w.conn.Exec(ctx, `with peers as (update peer set registered = true where $4), votes as (delete from vote where $4)
		update log_head set doubt = $1, identity = case when $4 then $5 else identity end where epoch = $2 and cycle = $3`,
		d, w.head.Origin.Epoch, w.head.Cycle, d == region.Older, markedOlder)
	switch {
	case err != nil:
		return unavailable("save the doubt", err)
	case tag.RowsAffected() == 0:
		return fmt.Errorf("save the doubt: %w", region.ErrFenced)
	}
	w.doubt = d
	return nil
}

// BeginEpoch ends the own log and begins the region's next one, in one transaction. The old log is then
// treated as another region's: it is kept (I4), and completed by whoever has more of it (I14). Its
// entries do not move. The till stays if the database is sure of it. Its errors are those of Commit.
func (w *Session) BeginEpoch(ctx context.Context, epoch uint32, doubt region.Doubt) error {
	old := w.head
	if epoch <= old.Origin.Epoch {
		return fmt.Errorf("begin epoch %d: the log is at %d", epoch, old.Origin.Epoch)
	}
	ended := map[crdt.Origin]region.Progress{}
	if old.Seq > 0 {
		ended[old.Origin] = region.Progress{Stored: old.Seq, Checksum: old.Checksum, Applied: old.Seq, Ordinal: old.Ordinal}
	}
	next := Head{Origin: crdt.Origin{Region: old.Origin.Region, Epoch: epoch}, Floor: old.Floor, Cycle: old.Cycle + 1, Format: old.Format}
	batch := &pgx.Batch{}
	w.queueHead(batch, old)
	queuePositions(batch, ended)
	batch.Queue("update log_head set epoch = $1, seq = 0, ordinal = 0, checksum = $2, doubt = $3, identity = "+w.identity,
		epoch, next.Checksum[:], doubt)
	till := w.till.After(next.Origin)
	batch.Queue(putTill, till.Name.Epoch, till.Sure, next.Cycle)
	batch.Queue(putSynced, w.synced, next.Cycle)
	if err := w.outcome(w.conn.SendBatch(ctx, batch).Close()); err != nil {
		return err
	}
	maps.Copy(w.positions, ended)
	w.advance(next)
	w.moved, w.doubt, w.till = "", doubt, till
	return w.numberConflicts(ctx)
}

// numberConflicts makes the next conflict the first of the log's epoch, if that has none yet.
func (w *Session) numberConflicts(ctx context.Context) error {
	_, err := w.conn.Exec(ctx, `select setval('conflicts_id_seq', $1, false)
		where coalesce(pg_sequence_last_value('conflicts_id_seq'), 0) < $1`, region.FirstConflict(w.head.Origin.Epoch))
	return unavailable("number the conflicts", err)
}
