package store

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// textTable has the runs of texts, as package text describes them. Like worldTable it is no new version of the schema:
// that begins with the first text. To look for an index would wait for others who use the table.
const textTable = `do $$ begin if to_regclass('text_run') is null then
create table text_run (
	key     text collate "C" not null,
	place   bigint not null,            -- orders the runs of a text
	origin  text collate "C" not null,  -- log that numbers the letters; '' at the start of the text
	letter  bigint not null,            -- number of the first one
	value   text   not null,
	seq     bigint not null,            -- entry that inserted it
	removed text,                       -- entries that removed it; null while it is in the text
	after   text,                       -- letter after which it was inserted. Like seen it is null once every region has it
	seen    text,                       -- what its writer had applied
	primary key (key, origin, letter)
) with (fillfactor = 80);
create index text_run_open on text_run (key) where ` + open + `;
end if; end $$`

// visibleRuns is the table text_run without the hidden rows of deleted texts.
func visibleRuns() string {
	return "(select * from text_run where " + visible(region.Text, "text_run") + ") text_run"
}

// textValues selects key and value of all texts.
func textValues() string {
	return "select key, coalesce(string_agg(value, '' order by place) filter (where removed is null), '') as value from " + visibleRuns() + " group by key"
}

// open are the rows that text.Document.Collect may still change.
const open = `letter > 0 and (seen is not null or removed is not null and value <> ' ')`

// textSchema is the version of the schema from which a database may have texts and pinned keys.
const textSchema = 7

const textColumns = "key, place, origin, letter, value, seq, removed, after, seen"

// texts are read as documents.
type texts struct {
	layout
	cache *rowcache.Texts
}

func newTexts(s *Store) *texts {
	return &texts{layout{
		class: region.Text, table: "text_run", create: textTable, schema: textSchema,
		keys:   "select key from " + visibleRuns() + " where removed is null and value <> ''",
		parts:  "select '', string_agg(value, '' order by place) from " + visibleRuns() + " where key = wanted and removed is null and value <> '' group by key",
		report: "select key, string_agg(value, '' order by place) as value from " + visibleRuns() + " where removed is null and value <> '' group by key",
	}, rowcache.NewTexts(&s.cache)}
}

func (t *texts) fill(b *pgx.Batch, rows *state.Rows) {
	var missing []string
	for key := range rows.Text {
		if rows.Text[key] = t.cache.Document(key); rows.Text[key] == nil {
			missing = append(missing, key)
		}
	}
	if len(missing) > 0 {
		queueTexts(b, missing, rows.Text)
	}
}

func (t *texts) snapshot(s *Snapshot, keys span) iter.Seq2[state.Row, error] {
	return snapshotRows(s, t.class, keys, "select "+textColumns+" from "+visibleRuns()+within("text_run", "key")+" order by key", scanTexts,
		func(runs []text.Run) state.Row { return state.Row{Runs: runs} })
}

// digest has each text once. Places and the borders of runs differ by region, letters do not.
func (t *texts) digest(ctx context.Context, tx pgx.Tx, see func(key, row string)) error {
	rows, _ := tx.Query(ctx, "select "+textColumns+" from "+visibleRuns()+" where removed is null order by key, place")
	return scanTexts(rows, func(key, _ string, runs []text.Run) error {
		var b strings.Builder
		next := text.ID{}
		for _, r := range runs {
			if r.ID != next {
				fmt.Fprintf(&b, "|%s|", letterText(r.ID))
			}
			b.WriteString(r.Text)
			next = text.ID{Origin: r.Origin, N: r.N + uint64(utf8.RuneCountInString(r.Text))}
		}
		see(key, b.String())
		return nil
	})
}

// queueTexts reads documents. Those of texts without rows are new.
func queueTexts(b *pgx.Batch, keys []string, texts map[string]*text.Document) {
	b.Queue("select "+textColumns+" from "+visibleRuns()+" where key = any($1) order by key", keys).Query(func(rows pgx.Rows) error {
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

// Text reads a text, and the vector that names exactly what it shows. One that was never edited is empty.
func (s *Store) Text(ctx context.Context, key string) (value string, at crdt.Vector, err error) {
	if value, at, ok := s.classes.text.cache.Read(key); ok {
		return value, at, nil
	}
	err = s.readDurable(ctx, func() (session uuid.UUID, cycle int64, err error) {
		var applied map[string]int64
		err = s.pool.QueryRow(ctx, `select coalesce((select value from (`+textValues()+`) text where key = $1), ''),
			(select jsonb_object_agg(origin, applied) from vector), writer, cycle from log_head`, key).Scan(&value, &applied, &session, &cycle)
		at = crdt.Vector{}
		for name, seq := range applied {
			log, bad := crdt.ParseOrigin(name)
			if at[log] = uint64(seq); bad != nil {
				err = bad
			}
		}
		return session, cycle, err
	})
	return value, at, unavailable("read a text", err)
}

// LoadTexts sees to it that the writer finds texts in memory: to read a long one takes seconds. It returns about how many
// bytes they take.
func (s *Store) LoadTexts(ctx context.Context, keys ...string) (size int, err error) {
	if size, missing := s.classes.text.cache.Missing(keys); len(missing) == 0 {
		return size, nil
	}
	select {
	case s.loads <- struct{}{}:
		defer func() { <-s.loads }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	return s.classes.text.cache.Load(keys, func(missing []string) (docs map[string]*text.Document, at crdt.Vector, err error) {
		err = s.readDurable(ctx, func() (session uuid.UUID, cycle int64, err error) {
			docs, at = map[string]*text.Document{}, crdt.Vector{}
			batch := &pgx.Batch{}
			batch.Queue("begin isolation level repeatable read, read only")
			batch.Queue(lastCommit).QueryRow(func(row pgx.Row) error { return row.Scan(&session, &cycle) })
			batch.Queue("select origin, applied from vector").Query(func(rows pgx.Rows) error { return scanVector(rows, at) })
			queueTexts(batch, missing, docs)
			batch.Queue("commit")
			return session, cycle, s.pool.SendBatch(ctx, batch).Close()
		})
		return docs, at, unavailable("load texts", err)
	})
}

// OpenTexts lists texts after a key in which something may be left to collect, from the next limit rows of which that is so.
func (s *Store) OpenTexts(ctx context.Context, after string, limit int) ([]string, error) {
	rows, _ := s.pool.Query(ctx, "select key from text_run where "+open+" and key > $1 order by key limit $2", after, limit)
	keys, err := pgx.CollectRows(rows, pgx.RowTo[string])
	return slices.Compact(keys), unavailable("find texts to collect", err)
}
