package store

import (
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// versionColumns identify the write that a register holds.
const versionColumns = "stamp bigint, origin text, seq bigint, ordinal bigint"

func valueOrNull(r crdt.Register) bulk.NullableText {
	return bulk.NullableText{Text: r.Value, Null: r.Null}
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
