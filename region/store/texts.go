package store

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"
	"uuid"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// visibleTextRunsSQL returns a subquery for the rows of the table text_run that are not soft-deleted.
func visibleTextRunsSQL() string {
	return "(select * from text_run where " + whereNotDeleted(region.Text, "text_run") + ") text_run"
}

// textValuesSQL returns a query for the key and content of every text.
func textValuesSQL() string {
	return "select key, coalesce(string_agg(value, '' order by place) filter (where removed is null), '') as value from " + visibleTextRunsSQL() + " group by key"
}

// whereTextRunNeedsGC is the SQL condition for text rows that still hold removed characters or merge metadata.
const whereTextRunNeedsGC = `letter > 0 and (seen is not null or removed is not null and value <> ' ')`

const textColumns = "key, place, origin, letter, value, seq, removed, after, seen"

// textStore is the dataClassStore for texts. It loads each text as a whole text.Document.
type textStore struct {
	tableLayout
	cache *rowcache.TextCache
}

func newTextStore(s *Store) *textStore {
	return &textStore{tableLayout{
		class: region.Text, table: "text_run", minSchemaVersion: textSchemaVersion,
		selectKeysSQL:          "select key from " + visibleTextRunsSQL() + " where removed is null and value <> ''",
		selectRecordContentSQL: "select '', string_agg(value, '' order by place) from " + visibleTextRunsSQL() + " where key = wanted and removed is null and value <> '' group by key",
		selectForReportViewSQL: "select key, string_agg(value, '' order by place) as value from " + visibleTextRunsSQL() + " where removed is null and value <> '' group by key",
	}, rowcache.NewTextCache(&s.cache)}
}

func (t *textStore) queueReads(b *pgx.Batch, rows *state.Rows) {
	var missing []string
	for key := range rows.Text {
		if rows.Text[key] = t.cache.Document(key); rows.Text[key] == nil {
			missing = append(missing, key)
		}
	}
	if len(missing) > 0 {
		queueReadTexts(b, missing, rows.Text)
	}
}

func (t *textStore) snapshotRows(s *Snapshot, keys keyRange) iter.Seq2[state.Row, error] {
	return snapshotRows(s, t.class, keys, "select "+textColumns+" from "+visibleTextRunsSQL()+whereInRange("text_run", "key")+" order by key", scanTexts,
		func(runs []text.Run) state.Row { return state.Row{Runs: runs} })
}

// forEachDigestRow calls visit with the characters and character IDs of each text, for hashing. It leaves out the
// text's division into rows, which differs between regions.
func (t *textStore) forEachDigestRow(ctx context.Context, tx pgx.Tx, visit func(key string, row []byte)) error {
	rows, _ := tx.Query(ctx, "select "+textColumns+" from "+visibleTextRunsSQL()+" where removed is null order by key, place")
	return scanTexts(rows, func(key, _ string, runs []text.Run) error {
		var b strings.Builder
		next := text.ID{}
		for _, r := range runs {
			if r.ID != next {
				fmt.Fprintf(&b, "|%s|", formatCharID(r.ID))
			}
			b.WriteString(r.Text)
			next = text.ID{Origin: r.Origin, N: r.N + uint64(utf8.RuneCountInString(r.Text))}
		}
		visit(key, []byte(b.String()))
		return nil
	})
}

// queueReadTexts queues a query that loads the documents of keys into texts. A key without rows gets an empty document.
func queueReadTexts(b *pgx.Batch, keys []string, texts map[string]*text.Document) {
	b.Queue("select "+textColumns+" from "+visibleTextRunsSQL()+" where key = any($1) order by key", keys).Query(func(rows pgx.Rows) error {
		err := scanTexts(rows, func(key, _ string, runs []text.Run) error {
			texts[key] = text.New(runs)
			return nil
		})
		for _, key := range keys {
			if texts[key] == nil {
				texts[key] = text.New(nil)
			}
		}
		return err
	})
}

// Text returns the content of a text, and the exact version vector of that content. A text that was never edited is
// empty.
func (s *Store) Text(ctx context.Context, key string) (value string, at crdt.Vector, err error) {
	if value, at, ok := s.classes.text.cache.Read(key); ok {
		return value, at, nil
	}
	err = s.readAndWaitDurable(ctx, func() (session uuid.UUID, commits int64, err error) {
		var applied map[string]int64
		err = s.pool.QueryRow(ctx, `select coalesce((select value from (`+textValuesSQL()+`) text where key = $1), ''),
			(select jsonb_object_agg(origin, applied) from vector), writer, cycle from `+newestHeadSQL, key).Scan(&value, &applied, &session, &commits)
		at = crdt.Vector{}
		for name, seq := range applied {
			log, bad := crdt.ParseOrigin(name)
			if at[log] = uint64(seq); bad != nil {
				err = bad
			}
		}
		return session, commits, err
	})
	return value, at, wrapUnavailable("read a text", err)
}

// PreloadTexts loads texts into the cache, so that the writer does not stall: reading a long text takes seconds. It
// returns their approximate size in bytes.
func (s *Store) PreloadTexts(ctx context.Context, keys ...string) (size int, err error) {
	if size, missing := s.classes.text.cache.UncachedKeys(keys); len(missing) == 0 {
		return size, nil
	}
	if err := s.textQuerySlots.acquire(ctx); err != nil {
		return 0, err
	}
	defer s.textQuerySlots.release()
	return s.classes.text.cache.Load(keys, func(missing []string) (docs map[string]*text.Document, at crdt.Vector, err error) {
		err = s.readAndWaitDurable(ctx, func() (session uuid.UUID, commits int64, err error) {
			docs, at = map[string]*text.Document{}, crdt.Vector{}
			batch := &pgx.Batch{}
			batch.Queue("begin isolation level repeatable read, read only")
			batch.Queue(selectLastCommit).QueryRow(func(row pgx.Row) error { return row.Scan(&session, &commits) })
			batch.Queue("select origin, applied from vector").Query(func(rows pgx.Rows) error { return scanVector(rows, at) })
			queueReadTexts(batch, missing, docs)
			batch.Queue("commit")
			return session, commits, s.pool.SendBatch(ctx, batch).Close()
		})
		return docs, at, wrapUnavailable("load texts", err)
	})
}

// TextsNeedingGC returns the keys of texts that may need garbage collection, starting after the given key. It
// examines at most limit candidate rows.
func (s *Store) TextsNeedingGC(ctx context.Context, after string, limit int) ([]string, error) {
	rows, _ := s.pool.Query(ctx, "select key from text_run where "+whereTextRunNeedsGC+" and key > $1 order by key limit $2", after, limit)
	keys, err := pgx.CollectRows(rows, pgx.RowTo[string])
	return slices.Compact(keys), wrapUnavailable("find texts to collect", err)
}
