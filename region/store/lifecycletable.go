package store

import (
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// createLifecycleTable creates the table "life", which stores tombstones and expiry times. It also adds the columns
// that deleting a counter needs. The schema version is raised only by the first deletion.
const createLifecycleTable = `do $$ begin if to_regclass('life') is null then
create table life (
	class   text collate "C" not null,
	key     text collate "C" not null,
	part    text collate "C" not null,  -- 'expires', 'emptied', 'deleted:', 'expired:' or 'cleared:' and a log, or 'shadow:' and a field
	value   text collate "C",
	stamp   bigint not null,
	origin  text   not null,
	seq     bigint not null,
	ordinal bigint not null,
	primary key (class, key, part)
);
create index life_ends on life (value, class, key) where ` + whereIsExpiryRow + `;
create index life_tombstones on life (class, key) where ` + whereTombstone + `;
alter table counter
	add column born    bigint not null default 0,  -- entry of the share's first write
	add column taken_p bigint not null default 0,  -- what deletions have taken of it
	add column taken_n bigint not null default 0,
	add column ended   text;                       -- entries that took all of it
create or replace view counter_value as
	select key, sum(p - n) as value from counter where ended is null group by key;
create or replace view tag_members as
	select key, array_agg(distinct tag order by tag) as tags from tags where ` + whereTagNotDeleted + ` group by key;
end if; end $$`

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
