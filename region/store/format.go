package store

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/internal/format"
)

// schemaVersionFor returns the schema version that a database gets once it holds data of log format v, so that older
// builds refuse to open it. v must be format.Deletion or later.
func schemaVersionFor(v format.Version) int32 { return int32(v) + 5 }

// appliedFormatSQL returns a query for the newest log format that the database has applied, which it derives from the
// schema version.
func appliedFormatSQL() string {
	return fmt.Sprintf("select case when version >= %d then version - %d else 0 end from schema_version", schemaVersionFor(format.Deletion), schemaVersionFor(0))
}

func (w *Session) loadFormatVersion(ctx context.Context) error {
	err := w.conn.QueryRow(ctx, "select version, ("+appliedFormatSQL()+") from schema_version").Scan(&w.schemaVersion, &w.head.MaxAppliedFormat)
	if w.head.MaxAppliedFormat > 0 {
		w.store.mayHaveDeletions.Store(true)
	}
	return wrapUnavailable("read the schema's version", err)
}
