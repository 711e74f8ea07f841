package store

import (
	"context"
	"errors"
	"fmt"
	"uuid"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
)

const (
	saveIndexCatalog = `insert into index_catalog (indexes, sessions) values ($1, $2)
		on conflict (one) do update set indexes = excluded.indexes, sessions = excluded.sessions`

	// createIndexTable has the table vacuumed early, because a query for the highest counters passes the dead entries of
	// all their earlier values. It turns statistics off, because their samples would outlive an erasure.
	createIndexTable = `do $$ begin
		create table %[1]s (sort_key bytea primary key, key text collate "C" not null, tag text collate "C" not null)
			with (autovacuum_vacuum_scale_factor = 0.02);
		alter table %[1]s alter sort_key set statistics 0, alter key set statistics 0, alter tag set statistics 0;
	end $$`

	// unparkEntries removes the prefixes $1 from the sort keys that have them.
	unparkEntries = `with found as materialized (
			select place, substr(sort_key, length(prefix) + 1) as sort_key, key, tag from unnest($1::bytea[]) prefix cross join lateral (
				select ctid as place, * from %[1]s where sort_key > prefix and sort_key < prefix || decode('ff', 'hex') offset 0) parked),
		deleted as (delete from %[1]s where ctid = any(array(select place from found)))
		insert into %[1]s select sort_key, key, tag from found on conflict do nothing`
)

func indexTable(id int64) string { return fmt.Sprint("index_entries_", id) }

// indexStatements change the entries of one index.
type indexStatements struct{ insert, delete *bulk.Statement }

// Indexes returns the catalog as of the last commit. It does not query the database.
func (s *Store) Indexes() index.Catalog { return *s.indexes.Load() }

// loadIndexes reads the catalog, and marks the indexes as stale if an older build has written since.
func (w *Session) loadIndexes(ctx context.Context) error {
	catalog, current := index.Catalog{}, false
	err := w.conn.QueryRow(ctx, "select indexes, $1 = any(sessions) from index_catalog", w.previousSessionID).Scan(&catalog, &current)
	if !current {
		catalog = catalog.Invalidated()
	}
	if err == nil && len(catalog) > 0 {
		err = w.execUnlessReadOnly(ctx, saveIndexCatalog, catalog, []uuid.UUID{w.previousSessionID, w.id})
	}
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return wrapUnavailable("read the catalog of indexes", err)
	}
	w.publishIndexes(catalog)
	return nil
}

// publishIndexes makes a committed catalog current.
func (w *Session) publishIndexes(catalog index.Catalog) {
	statements := map[int64]indexStatements{}
	for _, ix := range catalog {
		s, known := w.indexStatements[ix.ID]
		if table := indexTable(ix.ID); !known {
			s = indexStatements{bulk.Upsert(table, "sort_key bytea", "key text, tag text"), bulk.Delete(table, "sort_key bytea")}
		}
		statements[ix.ID] = s
	}
	w.indexes, w.indexStatements = catalog, statements
	w.store.indexes.Store(&catalog)
}

// queueIndexWrites queues the changes of index entries and of the catalog. It returns the new catalog, or nil if that
// does not change.
func (w *Session) queueIndexWrites(b *bulk.Batch, rows *state.Rows) index.Catalog {
	change := rows.IndexChange
	for _, ix := range w.indexes {
		queueUnpark(b, ix.ID, rows.KeysToUnpark(ix))
		statements := w.indexStatements[ix.ID]
		rows.ForEachIndexChange(ix, func(removed, added index.Entry) {
			if removed.SortKey != "" {
				b.Add(statements.delete, removed.SortKey)
			}
			if added.SortKey != "" {
				b.Put(statements.insert, change == nil, added.SortKey, added.Key, added.Tag)
			}
		})
	}
	newID := w.head.CommitCount + 1
	switch {
	case change == nil:
		return nil
	case change.ID == 0:
		b.Queue(fmt.Sprintf(createIndexTable, indexTable(newID)))
		b.Queue(setOwnersSQL(indexTable(newID)))
	case change.Drop:
		b.Queue("drop table if exists " + indexTable(change.ID))
	}
	return w.queueIndexCatalog(b, w.indexes.Apply(*change, newID))
}

// queueUnpark queues a statement that moves the parked entries of the given records back to their places.
func queueUnpark(b *bulk.Batch, indexID int64, keys []string) {
	if len(keys) == 0 {
		return
	}
	prefixes := make([][]byte, len(keys))
	for i, key := range keys {
		prefixes[i] = []byte(index.ParkedPrefix(key))
	}
	b.Queue(fmt.Sprintf(unparkEntries, indexTable(indexID)), prefixes)
}

// queueIndexCatalog queues a statement that stores catalog, and returns catalog.
func (w *Session) queueIndexCatalog(b *bulk.Batch, catalog index.Catalog) index.Catalog {
	b.Queue(saveIndexCatalog, catalog, []uuid.UUID{w.id})
	return catalog
}
