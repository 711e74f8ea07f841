package store

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// checkDatabase rejects a database that belongs to another region. It also rejects a new database whose encoding cannot
// store all of Unicode. It only reads, so it does not need the region's lock.
func (w *Session) checkDatabase(ctx context.Context) error {
	var encoding, owner string
	var hasTables bool
	err := w.conn.QueryRow(ctx, "select getdatabaseencoding(), to_regclass('log_head') is not null").Scan(&encoding, &hasTables)
	if err == nil && hasTables {
		err = w.conn.QueryRow(ctx, "select coalesce((select region from log_head), '')").Scan(&owner)
	}
	if err != nil {
		return wrapUnavailable("check the database", err)
	}
	w.store.databaseEncoding.Store(&encoding)
	switch {
	case owner != "":
		return w.store.checkOwningRegion(owner)
	case !storesUnicode(encoding):
		return fmt.Errorf("%w, but %s has %s: create it again with `createdb -E UTF8 --locale=C.UTF-8 -T template0`", ErrEncoding, w.store.Address(), encoding)
	}
	return nil
}

func (s *Store) checkOwningRegion(owner string) error {
	if owner == s.cfg.Region {
		return nil
	}
	return fmt.Errorf("%w: %s has the data of %s; give %s its own database with -postgres, or postgres in topology.yaml",
		ErrOtherRegion, s.Address(), owner, s.cfg.Region)
}

// storesUnicode reports whether a server encoding accepts all of UTF-8. SQL_ASCII stores the bytes unchanged.
func storesUnicode(encoding string) bool { return encoding == "UTF8" || encoding == "SQL_ASCII" }

// Problems returns the conditions of the database that need an operator. It runs no query.
func (s *Store) Problems() []region.Problem {
	return append(s.connectionProblems(), s.encodingProblems()...)
}

// encodingProblems reports an unsuitable database encoding, as found when the writer last connected.
func (s *Store) encodingProblems() []region.Problem {
	encoding := s.databaseEncoding.Load()
	if encoding == nil || storesUnicode(*encoding) {
		return nil
	}
	return []region.Problem{{
		Kind:   "encoding",
		Detail: fmt.Sprintf("The database has the encoding %s. Replication to this region stops at the first character that it cannot store.", *encoding),
		Remedy: `Follow "Convert a database to UTF8" in docs/operations.md.`,
	}}
}

// setReplicaIdentitiesSQL sets a Postgres replica identity on each table that lacks one. It skips a table that it
// cannot alter, so that a running backup does not delay the region's start.
const setReplicaIdentitiesSQL = `do $$ declare t record; begin
set local lock_timeout = '100ms';
for t in select c.oid::regclass as name, i.indrelid is not null as has_key
	from pg_class c left join pg_index i on i.indrelid = c.oid and i.indisprimary
	where relkind = 'r' and relname ~ '^(%s)$' and pg_table_is_visible(c.oid) and (relreplident = 'n' or relreplident = 'd' and i.indrelid is null)
loop
	begin
		execute 'alter table ' || t.name || ' replica identity ' || case when t.has_key then 'default' else 'full' end;
	exception when others then
		raise warning 'Pangea cannot set the replica identity of %%: %%. It tries again when it reconnects', t.name, sqlerrm;
	end;
end loop;
end $$`

// ensureReplicaIdentities gives each table a Postgres replica identity. Without one, updates and deletions fail once an
// operator publishes the table for logical replication.
func (w *Session) ensureReplicaIdentities(ctx context.Context) error {
	_, err := w.conn.Exec(ctx, fmt.Sprintf(setReplicaIdentitiesSQL, allRelationsPattern()))
	return wrapUnavailable("set replica identities", err)
}

// setOwnersSQL returns a statement that gives the relations whose names match pattern to the owner of the table entry,
// if the current role is a member of that owner. Two roles that take turns can then use each other's tables.
func setOwnersSQL(pattern string) string {
	return `do $$ declare t record; timeout text := current_setting('lock_timeout'); begin
set local lock_timeout = '100ms';
for t in select c.oid::regclass as name, e.relowner::regrole as owner from pg_class e join pg_class c using (relnamespace)
	where e.oid = 'entry'::regclass and pg_get_userbyid(e.relowner) <> current_user and pg_has_role(e.relowner, 'usage')
		and pg_get_userbyid(c.relowner) = current_user and c.relkind in ('r', 'p', 'v') and c.relname ~ '^(` + pattern + `)$'
loop
	begin
		execute 'alter table ' || t.name || ' owner to ' || t.owner;
	exception when insufficient_privilege or lock_not_available then
		raise warning 'Pangea cannot give % to the role %: %', t.name, t.owner, sqlerrm;
	end;
end loop;
perform set_config('lock_timeout', timeout, true);
end $$`
}

// setOwners applies setOwnersSQL to all of the region's relations.
func (w *Session) setOwners(ctx context.Context) error {
	_, err := w.conn.Exec(ctx, setOwnersSQL(allRelationsPattern()))
	return wrapUnavailable("set the tables' owner", err)
}
