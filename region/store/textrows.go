package store

import (
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/internal/bulk"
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

// logName returns the name of the log o for an SQL column, or "" for the zero Origin.
func logName(o crdt.Origin) string {
	if o == (crdt.Origin{}) {
		return ""
	}
	return o.String()
}

func vectorOrNull(v crdt.Vector) bulk.NullableText {
	if v == nil {
		return bulk.NullableText{Null: true}
	}
	return bulk.NullableText{Text: v.String()}
}

var (
	upsertTextRuns = bulk.Upsert("text_run", "key text, origin text, letter bigint", "place bigint, value text, seq bigint, removed text, after text, seen text")
	deleteTextRuns = bulk.Delete("text_run", "key text, origin text, letter bigint")
)

// queueWrites queues the statements that store the changed text runs.
func (t *textStore) queueWrites(b *bulk.Batch, rows *state.Rows) {
	for key, doc := range rows.Text {
		ids, runs := doc.Changes()
		for _, id := range ids {
			b.Add(deleteTextRuns, key, logName(id.Origin), id.N)
		}
		for _, r := range runs {
			b.Add(upsertTextRuns, key, logName(r.ID.Origin), r.ID.N, r.Place, r.Text, r.Seq, vectorOrNull(r.Removed), bulk.NullIfEmpty(formatCharID(r.After)), vectorOrNull(r.Seen))
		}
	}
}
