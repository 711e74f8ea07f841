package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// LoadReadSet fills rows with the rows that a transaction has asked to read, from the cache or the database.
func (w *Session) LoadReadSet(ctx context.Context, rows *state.Rows) error {
	err := w.loadReadSet(ctx, rows)
	if err != nil {
		w.prefs = prefsTx{}
	}
	return err
}

func (w *Session) loadReadSet(ctx context.Context, rows *state.Rows) error {
	prefs := w.prefsTxOf(rows)
	if err := rows.AddRequestedMembersToReadSet(recordMemberLister{w, ctx}); err != nil {
		return err
	}
	rows.AddIndexReads(w.indexes)
	batch := &pgx.Batch{}
	for class := range rows.Lifecycles {
		w.store.classes.lifecycles[class].queueReads(batch, rows)
	}
	for _, class := range w.store.classes.all() {
		class.queueReads(batch, rows)
	}
	w.store.classes.queueGCSweepReads(batch, rows)
	w.queueReadIdempotency(batch, rows.Idempotency)
	queueReadErasures(batch, rows.Erasures)
	for again := prefs.queueReads(batch); batch.Len() > 0; again = again && prefs.queueReads(batch) {
		if err := w.conn.SendBatch(ctx, batch).Close(); err != nil {
			return wrapUnavailable("read the rows of a group", err)
		}
		batch = &pgx.Batch{}
	}
	return w.loadWholePrefs(ctx, rows.WholePrefs)
}

// recordMemberLister lists the tags and fields of records while a transaction's read set is loaded. It implements
// state.MemberLister.
type recordMemberLister struct {
	*Session
	ctx context.Context
}

// FieldsAfter lists the map fields that may survive a deletion of the given records. A field qualifies if its write is
// not covered by the version vector after, or if it has an overwritten value that could be revived. FirstMembers
// lists all fields of a packed record anyway.
func (w recordMemberLister) FieldsAfter(keys []string, after crdt.Vector) ([]state.Member, error) {
	logs, seqs := []string{}, []uint64{}
	for log, seq := range after {
		logs, seqs = append(logs, log.String()), append(seqs, seq)
	}
	found, _ := w.conn.Query(w.ctx, `select key, field from prefs_field join unnest($2::text[], $3::bigint[]) after(log, last) on origin = log and seq > last where key = any($1::text[])
		union all select key, substr(part, length($5) + 1) from unnest($1) wanted,
			lateral (select * from life where class = $4 and key = wanted offset 0) life where starts_with(part, $5)`,
		keys, logs, seqs, region.Prefs.String(), state.RevivableWriteRowPrefix)
	fields, err := pgx.CollectRows(found, pgx.RowToStructByPos[state.Member])
	return fields, wrapUnavailable("list the fields that a deletion may spare", err)
}

// FirstMembers returns the first tag or field names of each record in limits, up to that record's limit. It queries
// only the records that are not cached.
func (w recordMemberLister) FirstMembers(limits map[region.Ref]int) (map[region.Ref][]string, error) {
	if err := w.raiseLimitsOfPackedRecords(limits); err != nil {
		return nil, err
	}
	names, classes := map[region.Ref][]string{}, &w.store.classes
	cached := map[region.Class]func(string) ([]string, bool){region.Tags: classes.tags.cache.MemberNames, region.Prefs: w.prefs.fieldNames}
	keys, counts := map[region.Class][]string{}, map[region.Class][]int64{}
	for ref, n := range limits {
		if all, known := cached[ref.Class](ref.Key); known {
			names[ref] = all[:min(len(all), n)]
		} else {
			keys[ref.Class], counts[ref.Class] = append(keys[ref.Class], ref.Key), append(counts[ref.Class], int64(n))
		}
	}
	for class := range keys {
		found, _ := w.conn.Query(w.ctx, "select wanted, name from unnest($1::text[], $2::bigint[]) asked(wanted, most) cross join lateral ("+
			classes.layoutOf(class).selectMemberNamesSQL+" limit most) member(name)", keys[class], counts[class])
		ref, name := region.Ref{Class: class}, ""
		if _, err := pgx.ForEachRow(found, []any{&ref.Key, &name}, func() error { names[ref] = append(names[ref], name); return nil }); err != nil {
			return nil, wrapUnavailable("list the members of records", err)
		}
	}
	return names, nil
}

// raiseLimitsOfPackedRecords makes a deletion load, and thus drop, all fields of a packed record.
func (w recordMemberLister) raiseLimitsOfPackedRecords(limits map[region.Ref]int) error {
	for ref := range limits {
		if ref.Class == region.Prefs {
			w.prefs.record(ref.Key)
		}
	}
	err := w.prefs.readRecords(w.ctx, w.conn)
	for ref := range limits {
		if ref.Class == region.Prefs && !w.prefs.records[ref.Key].packed.Empty() {
			limits[ref] = max(limits[ref], maxPackedFields+1)
		}
	}
	return err
}

// LiveMembers implements state.MemberLister.
func (w recordMemberLister) LiveMembers(refs []region.Ref, limit, maxBytes int, visit func(*state.Row)) error {
	keys, batch := map[region.Class][]string{}, &pgx.Batch{}
	for _, ref := range refs {
		keys[ref.Class] = append(keys[ref.Class], ref.Key)
	}
	batch.Queue(`select t.* from unnest($1::text[]) wanted cross join lateral (
		select key, tag, origin, ordinal, seq from tags where key = wanted and `+whereTagNotDeleted+` and tag <= (
			select max(tag) from (select distinct tag from tags where key = wanted and `+whereTagNotDeleted+` order by tag limit $2) first)
		order by tag offset 0) t`, keys[region.Tags], limit).Query(func(rows pgx.Rows) error {
		return scanTags(rows, func(key, tag string, dots crdt.Dots) error {
			visit(&state.Row{Class: region.Tags, Key: key, MemberName: tag, Dots: dots})
			return nil
		})
	})
	batch.Queue(`select key, field, value, stamp, origin, seq, ordinal from unnest($1::text[]) wanted cross join lateral (
		select *, sum(octet_length(value)) over (order by field rows unbounded preceding) - octet_length(value) as bytes_before
		from prefs_field where key = wanted and value is not null and `+whereNotDeleted(region.Prefs, "prefs_field")+` order by field limit $2) f
		where bytes_before <= $3 union all `+selectPackedRows+` where key = any($1)`, keys[region.Prefs], limit, maxBytes).Query(func(rows pgx.Rows) error {
		visited := map[string]int{}
		return scanFields(rows, func(key, field string, r crdt.Register) error {
			if !r.Null && visited[key] < limit {
				visited[key]++
				visit(&state.Row{Class: region.Prefs, Key: key, MemberName: field, Register: r})
			}
			return nil
		})
	})
	return wrapUnavailable("read the records that a merge may expire", w.conn.SendBatch(w.ctx, batch).Close())
}

// queueRowWrites queues the statements that store the changed rows. It returns the schema version that the database will
// have after the commit.
func (w *Session) queueRowWrites(b *bulk.Batch, rows *state.Rows) int32 {
	s, version := w.store, w.schemaVersion
	if rows.NewestAppliedFormat > w.head.MaxAppliedFormat {
		s.mayHaveDeletions.Store(true) // Set the flag before the commit, so that no reader misses a tombstone.
		version = max(version, schemaVersionFor(rows.NewestAppliedFormat))
	}
	for class := range rows.Lifecycles {
		s.classes.lifecycles[class].queueWrites(b, rows)
	}
	for _, class := range s.classes.all() {
		if class.layout().class == rows.Sweep.Class {
			s.classes.queueGCSweepDeletes(b, rows)
			continue
		}
		before := b.Len()
		class.queueWrites(b, rows)
		if b.Len() > before {
			version = max(version, class.layout().minSchemaVersion)
		}
	}
	if version > w.schemaVersion {
		b.Queue(raiseSchemaVersion, version)
	}
	w.queueWriteIdempotency(b, rows.Idempotency)
	putErasures(b, rows.Erasures)
	w.queueSpellingNote(b, rows)
	return version
}
