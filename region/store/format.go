package store

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/internal/format"
)

// schemaVersionFor returns the schema version that a database gets when it first applies an event of the given log
// format. It is defined for format.Deletion and later formats.
func schemaVersionFor(v format.Version) int32 { return int32(v) + 5 }

// appliedFormatSQL returns a query that derives Head.Format from the schema version.
func appliedFormatSQL() string {
	return fmt.Sprintf("select case when version >= %d then version - %d else 0 end from schema_version", schemaVersionFor(format.Deletion), schemaVersionFor(0))
}

func (w *Session) loadFormat(ctx context.Context) error {
	err := w.conn.QueryRow(ctx, "select version, ("+appliedFormatSQL()+") from schema_version").Scan(&w.schemaVersion, &w.head.Format)
	if w.head.Format > 0 {
		w.store.mayHaveDeletions.Store(true)
	}
	return wrapUnavailable("read the schema's version", err)
}
