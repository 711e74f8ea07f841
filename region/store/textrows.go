package store

import (
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region/state"
)

// scanTexts calls visit once per text record in rows. It expects textColumns, ordered by key.
func scanTexts(rows pgx.Rows, visit func(key, name string, runs []text.Run) error) error {
	var (
		key, last            string
		run                  text.Run
		removed, after, seen pgtype.Text
		runs                 []text.Run
		parsed               = parsedVectorCache{}
	)
	columns := []any{&key, &run.Place, newOriginScanner(&run.Origin), &run.N, &run.Text, &run.Seq, &removed, &after, &seen}
	_, err := pgx.ForEachRow(rows, columns, func() (err error) {
		if len(runs) > 0 && key != last {
			if err := visit(last, "", runs); err != nil {
				return err
			}
			runs = nil
		}
		if run.Removed, err = parsed.parse(removed); err == nil {
			run.Seen, err = parsed.parse(seen)
		}
		if err == nil {
			run.After, err = parseCharID(after.String)
		}
		last, runs = key, append(runs, run)
		return err
	})
	if err != nil || len(runs) == 0 {
		return err
	}
	return visit(last, "", runs)
}

// parsedVectorCache caches parsed version vectors by their text. Hits are frequent, because all rows written by one log entry
// have the same vector.
type parsedVectorCache map[string]crdt.Vector

func (p parsedVectorCache) parse(column pgtype.Text) (crdt.Vector, error) {
	if !column.Valid {
		return nil, nil
	}
	v, known := p[column.String]
	if known {
		return v, nil
	}
	v, err := crdt.ParseVector(column.String)
	p[column.String] = v
	return v, err
}

func formatCharID(id text.ID) string {
	if id == (text.ID{}) {
		return ""
	}
	return id.Origin.String() + " " + strconv.FormatUint(id.N, 10)
}

func parseCharID(s string) (id text.ID, err error) {
	if s == "" {
		return id, nil
	}
	log, n, _ := strings.Cut(s, " ")
	if id.Origin, err = crdt.ParseOrigin(log); err == nil {
		id.N, err = strconv.ParseUint(n, 10, 64)
	}
	return id, err
}

// textRunBatch collects rows of the text_run table, one slice per column, for a bulk statement.
type textRunBatch struct {
	keys, originLogs, values                            []string
	sortPositions                                       []int64
	firstCharNumbers, insertionSeqs                     []uint64
	removalVectors, precedingCharIDs, authorSeenVectors []*string
}

func (c *textRunBatch) addID(key string, id text.ID) {
	c.keys, c.originLogs, c.firstCharNumbers = append(c.keys, key), append(c.originLogs, logName(id.Origin)), append(c.firstCharNumbers, id.N)
}

func (c *textRunBatch) add(key string, r *text.Run) {
	c.addID(key, r.ID)
	c.sortPositions, c.values, c.insertionSeqs = append(c.sortPositions, r.Place), append(c.values, r.Text), append(c.insertionSeqs, r.Seq)
	c.removalVectors, c.authorSeenVectors = append(c.removalVectors, vectorOrNull(r.Removed)), append(c.authorSeenVectors, vectorOrNull(r.Seen))
	c.precedingCharIDs = append(c.precedingCharIDs, nullIfEmpty(formatCharID(r.After)))
}

// logName returns the name of the log o for an SQL column, or "" for the zero Origin.
func logName(o crdt.Origin) string {
	if o == (crdt.Origin{}) {
		return ""
	}
	return o.String()
}

func vectorOrNull(v crdt.Vector) *string {
	if v == nil {
		return nil
	}
	return new(v.String())
}

var (
	upsertTextRuns = newInsertStatement("text_run", "key text, place bigint, origin text, letter bigint, value text, seq bigint, removed text, after text, seen text",
		`on conflict (key, origin, letter) do update set place = excluded.place, value = excluded.value, seq = excluded.seq,
			removed = excluded.removed, after = excluded.after, seen = excluded.seen`)
	deleteTextRuns = deleteSQL("text_run", "key text, origin text, letter bigint")
)

// queueWrites queues the statements that store the changed text runs.
func (t *textStore) queueWrites(b *pgx.Batch, rows *state.Rows) {
	var gone, put textRunBatch
	for key, doc := range rows.Text {
		ids, runs := doc.Changes()
		for _, id := range ids {
			gone.addID(key, id)
		}
		for i := range runs {
			put.add(key, &runs[i])
		}
	}
	if len(gone.keys) > 0 {
		b.Queue(deleteTextRuns, gone.keys, gone.originLogs, gone.firstCharNumbers)
	}
	if len(put.keys) > 0 {
		upsertTextRuns.queue(b, put.keys, put.sortPositions, put.originLogs, put.firstCharNumbers, put.values, put.insertionSeqs, put.removalVectors, put.precedingCharIDs, put.authorSeenVectors)
	}
}
