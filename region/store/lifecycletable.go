package store

import (
	"fmt"

	"github.com/pangea-db/pangea/region"
)

const (
	// whereIsExpiryRow is the SQL condition for lifecycle rows that hold an expiry. whereTombstone matches all others.
	whereIsExpiryRow = "part = 'expires' and value is not null"
	whereTombstone   = "(part <> 'expires' or value is null)"
	// whereTagNotDeleted is the SQL condition that excludes tags that are deleted but not yet purged.
	whereTagNotDeleted = `not exists (select from life
		where life.class = 'tags' and life.key = tags.key and life.part = 'cleared:' || tags.origin and life.seq >= tags.seq offset 0)`
)

// whereNotDeleted returns an SQL condition that excludes rows that are deleted but not yet purged. Such rows are rare,
// so the condition first checks whether the data class has any.
func whereNotDeleted(class region.Class, table string) string {
	return fmt.Sprintf(`(not exists (select from life where life.class = '%[1]s' and %[3]s) or not exists (select from life
		where life.class = '%[1]s' and life.key = %[2]s.key and life.part = 'cleared:' || %[2]s.origin and life.seq >= %[2]s.seq offset 0))`, class, table, whereSoftDeleteMarker)
}
