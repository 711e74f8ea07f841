package store

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/internal/format"
)

// schemaOf is the version of the schema from which a database has applied an event of a format, from format.Deletion on.
func schemaOf(v format.Version) int32 { return int32(v) + 5 }

// appliedFormat selects Head.Format.
func appliedFormat() string {
	return fmt.Sprintf("select case when version >= %d then version - %d else 0 end from schema_version", schemaOf(format.Deletion), schemaOf(0))
}

func (w *Session) loadFormat(ctx context.Context) error {
	err := w.conn.QueryRow(ctx, "select version, ("+appliedFormat()+") from schema_version").Scan(&w.schema, &w.head.Format)
	if w.head.Format > 0 {
		w.store.deletions.Store(true)
	}
	return unavailable("read the schema's version", err)
}
