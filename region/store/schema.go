package store

import (
	"context"
	_ "embed"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/format"
)

var (
	//go:embed schema.sql
	schemaSQL string
	//go:embed upgrade.sql
	upgradeSQL string
)

// A feature raises the schema's version at its first use, so that releases without the feature refuse the database.
// The versions from 8 to 13 are those of schemaVersionFor.
const (
	initialSchemaVersion  = 5
	electionSchemaVersion = 6
	textSchemaVersion     = 7 // also for pinned keys
	packedSchemaVersion   = 14
	newestSchemaVersion   = packedSchemaVersion
)

// This does not compile once a log format would get the version of packing. schemaVersionFor must then skip it.
const _ = uint(packedSchemaVersion - 1 - initialSchemaVersion - int(format.Newest))

// raiseSchemaVersion records the use of a feature that needs the version $1.
const raiseSchemaVersion = `with features as (update storage_layout set feature_version = $1 where feature_version < $1)
	update schema_version set version = $1 where version < $1`

// generatedTablesPattern matches the names of the tables that schema.sql does not list.
const generatedTablesPattern = "entry_[a-z0-9]+(_e[0-9]+)?(_[0-9]+)?|index_entries_[0-9]+"

// allRelationsPattern returns a regular expression for the names of the region's tables and views.
func allRelationsPattern() string {
	names, _ := schemaParagraphs()
	return strings.Join(append(names, generatedTablesPattern), "|")
}

// schemaVersionFor returns the version for data of the log format v, which must be format.Deletion or later.
func schemaVersionFor(v format.Version) int32 { return int32(v) + initialSchemaVersion }

// appliedFormatSQL returns a query for the newest log format that the database has applied. Packing does not affect it.
func appliedFormatSQL() string {
	return fmt.Sprintf("select case when feature_version >= %d then feature_version - %d else 0 end from storage_layout where one", schemaVersionFor(format.Deletion), schemaVersionFor(0))
}

// schemaParagraphs returns the paragraphs of schema.sql, and the name of the first relation that each creates.
func schemaParagraphs() (names, paragraphs []string) {
	create := regexp.MustCompile(`(?m)^create (?:table|index|view) (\w+)`)
	for _, paragraph := range regexp.MustCompile(`\n\s*\n`).Split(schemaSQL, -1) {
		if match := create.FindStringSubmatch(paragraph); match != nil {
			names, paragraphs = append(names, match[1]), append(paragraphs, paragraph)
		}
	}
	return names, paragraphs
}

// checkSchemaVersion refuses a database that this build would misread.
func (w *Session) checkSchemaVersion(ctx context.Context) error {
	exists, version := false, initialSchemaVersion
	err := w.conn.QueryRow(ctx, "select to_regclass('log_head') is not null").Scan(&exists)
	if err == nil && exists {
		err = w.conn.QueryRow(ctx, "select version from schema_version").Scan(&version)
	}
	switch {
	case version > newestSchemaVersion:
		return fmt.Errorf("the database's schema is version %d of a newer build; this build knows %d: start that build again, "+
			"or give this one an empty database, and it installs a peer's snapshot", version, newestSchemaVersion)
	case version < initialSchemaVersion:
		return fmt.Errorf("an older build has created the database's schema only up to version %d: start release 0.4.0 on it once, or use an empty database", version)
	}
	return wrapUnavailable("read the schema's version", err)
}

// createSchema creates what the database lacks, in one transaction. It avoids IF NOT EXISTS, which may wait for a lock.
func (w *Session) createSchema(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, wholeDatabaseTimeout)
	defer cancel()
	names, paragraphs := schemaParagraphs()
	script := upgradeSQL
	rows, _ := w.conn.Query(ctx, "select n - 1 from unnest($1::text[]) with ordinality wanted(name, n) where to_regclass(name) is null or to_regclass('log_head') is null and name <> 'schema_version' order by n", names)
	missing, err := pgx.CollectRows(rows, pgx.RowTo[int])
	for _, i := range missing {
		script += "\n" + paragraphs[i]
	}
	if err == nil {
		err = w.conn.PgConn().Exec(ctx, script).Close()
	}
	if code := asPgError(err).Code; code == "42501" || code == "3F000" { // A schema without the privilege USAGE counts as missing.
		err = fmt.Errorf("%w; the role must own the region's tables, and be allowed to create more; with the default search_path, run: GRANT USAGE, CREATE ON SCHEMA public TO %s", err, pgx.Identifier{w.conn.Config().User}.Sanitize())
	}
	return wrapUnavailable("create the region's tables", err)
}

// loadSchemaVersion reads which features and which layout the database uses. Older releases raise only schema_version.
func (w *Session) loadSchemaVersion(ctx context.Context) error {
	var isPacked bool
	err := w.execUnlessReadOnly(ctx, "update storage_layout set feature_version = version from schema_version where version > feature_version and version < $1", packedSchemaVersion)
	if err == nil {
		err = w.conn.QueryRow(ctx, "select feature_version, ("+appliedFormatSQL()+"), "+isPackedSQL+" from storage_layout").Scan(&w.schemaVersion, &w.head.MaxAppliedFormat, &isPacked)
	}
	if err != nil {
		return wrapUnavailable("read the schema's version", err)
	}
	if w.head.MaxAppliedFormat > 0 {
		w.store.mayHaveDeletions.Store(true)
	}
	w.store.packing.enabled.Store(isPacked)
	return nil
}
