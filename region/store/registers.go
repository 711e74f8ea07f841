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
	versionColumns       = "stamp bigint, origin text, seq bigint, ordinal bigint"
	setVersionColumnsSQL = "stamp = excluded.stamp, origin = excluded.origin, seq = excluded.seq, ordinal = excluded.ordinal"
)

// newRegisterWriter returns a function that queues the writes of changed registers to table. key and value are column names.
func newRegisterWriter(table, key, value string) func(*pgx.Batch, map[string]*state.RowChange[crdt.Register]) {
	t := newInsertStatement(table, key+" text, "+value+" text, "+versionColumns, "on conflict ("+key+") do update set "+value+" = excluded."+value+", "+setVersionColumnsSQL)
	drop := deleteSQL(table, key+" text")
	return func(b *pgx.Batch, cells map[string]*state.RowChange[crdt.Register]) {
		var c, gone registerRowBatch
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
			t.queue(b, c.keys, c.values, c.timestamps, c.originLogs, c.entrySeqs, c.eventOrdinals)
		}
	}
}

// registerRowBatch collects last-writer-wins registers, one slice per column, for a bulk statement.
type registerRowBatch struct {
	keys, fields, originLogs []string
	values                   []*string
	timestamps               []int64
	entrySeqs, eventOrdinals []uint64
}

func (c *registerRowBatch) addIfChanged(key, field string, cell *state.RowChange[crdt.Register]) {
	r := cell.New
	if r.Meta == cell.Old.Meta {
		return
	}
	c.keys, c.fields = append(c.keys, key), append(c.fields, field)
	c.addValue(r)
}

func (c *registerRowBatch) addValue(r crdt.Register) {
	c.values, c.timestamps = append(c.values, valueOrNull(r)), append(c.timestamps, int64(r.Stamp))
	c.originLogs, c.entrySeqs, c.eventOrdinals = append(c.originLogs, r.Origin.String()), append(c.entrySeqs, r.Seq), append(c.eventOrdinals, r.Ordinal)
}

func valueOrNull(r crdt.Register) *string {
	if r.Null {
		return nil
	}
	return &r.Value
}

// scanRegisters calls visit for each last-writer-wins register in rows. It expects the columns key, name, value, stamp,
// origin, seq and ordinal.
func scanRegisters(rows pgx.Rows, visit func(key, name string, r crdt.Register) error) error {
	var (
		key, name string
		value     pgtype.Text
		r         crdt.Register
	)
	_, err := pgx.ForEachRow(rows, []any{&key, &name, &value, &r.Stamp, newOriginScanner(&r.Origin), &r.Seq, &r.Ordinal}, func() error {
		r.Value, r.Null = value.String, !value.Valid
		return visit(key, name, r)
	})
	return err
}

func rowFromRegister(r crdt.Register) state.Row { return state.Row{Register: r} }

func cacheOpsForRegisters() rowcache.ValueOps[crdt.Register] {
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
