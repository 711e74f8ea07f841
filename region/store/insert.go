package store

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/jackc/pgx/v5"
)

// insertStatement holds the single-row and multi-row forms of an INSERT.
type insertStatement struct{ singleRow, multiRow string }

// newInsertStatement builds the INSERT statements for a table. columns is a list such as "key text, seq bigint".
//
// The multi-row form takes one array per column. It calls unnest in the select list, where Postgres need not copy the
// arrays. The single-row form avoids arrays, which would double its cost.
func newInsertStatement(name, columns, onConflict string) insertStatement {
	var names, one, several []string
	for i, column := range strings.Split(columns, ", ") {
		column, kind, _ := strings.Cut(column, " ")
		names = append(names, column)
		one = append(one, fmt.Sprintf("$%d", i+1))
		several = append(several, fmt.Sprintf("unnest($%d::%s[])", i+1, kind))
	}
	statement := func(rows string, values []string) string {
		return fmt.Sprintf("insert into %s (%s) "+rows+" %s", name, strings.Join(names, ", "), strings.Join(values, ", "), onConflict)
	}
	return insertStatement{singleRow: statement("values (%s)", one), multiRow: statement("select %s", several)}
}

// deleteSQL returns a statement that deletes many rows by key, with one array parameter per key column. It looks up the
// rows' ctids first, because Postgres might choose a slow plan for a plain join.
func deleteSQL(table, columns string) string {
	var names, arrays, equal []string
	for i, column := range strings.Split(columns, ", ") {
		name, kind, _ := strings.Cut(column, " ")
		names, arrays = append(names, name), append(arrays, fmt.Sprintf("$%d::%s[]", i+1, kind))
		equal = append(equal, fmt.Sprintf("%s.%s = gone.%[2]s", table, name))
	}
	return fmt.Sprintf(`delete from %[1]s where ctid = any(array(
		select t.ctid from unnest(%[2]s) as gone(%[3]s) cross join lateral (select ctid from %[1]s where %[4]s offset 0) t))`,
		table, strings.Join(arrays, ", "), strings.Join(names, ", "), strings.Join(equal, " and "))
}

// selectMembersSQL returns a query for tags or fields of records. It selects the first $2 rows of each key in $1. It
// also selects specific tags or fields, whose keys and names are in the parallel arrays $3 and $4.
func selectMembersSQL(table, member, columns string) string {
	return fmt.Sprintf(`
		select t.* from unnest($1::text[]) as whole(key) cross join lateral (
			select %[3]s from %[1]s where %[1]s.key = whole.key order by %[2]s limit $2) t
		union
		select t.* from unnest($3::text[], $4::text[]) as want(key, member) cross join lateral (
			select %[3]s from %[1]s where %[1]s.key = want.key and %[1]s.%[2]s = want.member offset 0) t
		order by key, %[2]s`, table, member, columns)
}

// queue adds the insert to b. Each column is a slice with one value per row, and there must be at least one row.
func (t insertStatement) queue(b *pgx.Batch, columns ...any) {
	if reflect.ValueOf(columns[0]).Len() > 1 {
		b.Queue(t.multiRow, columns...)
		return
	}
	for i, column := range columns {
		columns[i] = reflect.ValueOf(column).Index(0).Interface()
	}
	b.Queue(t.singleRow, columns...)
}
