package store

import (
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

const (
	versionColumns    = "stamp bigint, origin text, seq bigint, ordinal bigint"
	setVersionColumns = "stamp = excluded.stamp, origin = excluded.origin, seq = excluded.seq, ordinal = excluded.ordinal"
)

// putRegisters returns a function that queues the writes of changed registers to table. key and value are column names.
func putRegisters(table, key, value string) func(*pgx.Batch, map[string]*state.RowChange[crdt.Register]) {
	t := newInsert(table, key+" text, "+value+" text, "+versionColumns, "on conflict ("+key+") do update set "+value+" = excluded."+value+", "+setVersionColumns)
	drop := deleteSQL(table, key+" text")
	return func(b *pgx.Batch, cells map[string]*state.RowChange[crdt.Register]) {
		var c, gone registerRows
		for key, cell := range cells {
			if cell.New.Empty() {
				gone.addIfChanged(key, "", cell)
			} else {
				c.addIfChanged(key, "", cell)
			}
		}
		if len(gone.keys) > 0 {
			b.Queue(drop, gone.keys)
		}
		if len(c.keys) > 0 {
			t.queue(b, c.keys, c.values, c.stamps, c.origins, c.seqs, c.ordinals)
		}
	}
}

// registerRows collects last-writer-wins registers, one slice per column, for a bulk statement.
type registerRows struct {
	keys, fields, origins []string
	values                []*string
	stamps                []int64
	seqs, ordinals        []uint64
}

func (c *registerRows) addIfChanged(key, field string, cell *state.RowChange[crdt.Register]) {
	r := cell.New
	if r.Meta == cell.Old.Meta {
		return
	}
	c.keys, c.fields = append(c.keys, key), append(c.fields, field)
	c.addValue(r)
}

func (c *registerRows) addValue(r crdt.Register) {
	c.values, c.stamps = append(c.values, nullable(r)), append(c.stamps, int64(r.Stamp))
	c.origins, c.seqs, c.ordinals = append(c.origins, r.Origin.String()), append(c.seqs, r.Seq), append(c.ordinals, r.Ordinal)
}

func nullable(r crdt.Register) *string {
	if r.Null {
		return nil
	}
	return &r.Value
}

// scanRegisters decodes rows of last-writer-wins registers, and calls each once per row. It expects the columns key,
// name, value, stamp, origin, seq and ordinal.
func scanRegisters(rows pgx.Rows, each func(key, name string, r crdt.Register) error) error {
	var (
		key, name string
		value     pgtype.Text
		r         crdt.Register
	)
	_, err := pgx.ForEachRow(rows, []any{&key, &name, &value, &r.Stamp, scanOrigin(&r.Origin), &r.Seq, &r.Ordinal}, func() error {
		r.Value, r.Null = value.String, !value.Valid
		return each(key, name, r)
	})
	return err
}

func registerRow(r crdt.Register) state.Row { return state.Row{Register: r} }

func registerValues() rowcache.ValueOps[crdt.Register] {
	return rowcache.ValueOps[crdt.Register]{
		Measure: func(r crdt.Register) (rows, bytes int) {
			if r.Empty() {
				return 0, 0
			}
			return 1, 80 + len(r.Value)
		},
		CopySharedMemory: func(r crdt.Register) crdt.Register {
			r.Value = strings.Clone(r.Value)
			return r
		},
	}
}
