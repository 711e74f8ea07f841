package bulk

import (
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"
)

// Statement is an immutable SQL statement that takes rows of values.
//
// Its constructors take lists of columns, such as "key text, seq bigint". The types are those of the values: text,
// bigint, bytea or timestamptz. Postgres converts a bigint for a narrower column.
type Statement struct {
	table   string
	types   []uint32 // the OID of each column's type
	deletes bool

	single string // takes one value for each column, because arrays would double the cost of a single row
	multi  string // takes one array for each column

	// Only upserts have these forms of multi.
	insertOnly, newestFirst string
}

// columnList holds the names and SQL types of columns.
type columnList struct{ names, types []string }

func parseColumns(list string) (c columnList) {
	for column := range strings.SplitSeq(list, ", ") {
		name, kind, _ := strings.Cut(column, " ")
		c.names, c.types = append(c.names, name), append(c.types, kind)
	}
	return c
}

// join expands pattern for each column, and joins the results with sep. In the pattern, NAME and TYPE stand for those
// of the column, and $N for its parameter.
func (c columnList) join(pattern, sep string) string {
	parts := make([]string, len(c.names))
	for i := range parts {
		parts[i] = strings.NewReplacer("NAME", c.names[i], "TYPE", c.types[i], "$N", fmt.Sprint("$", i+1)).Replace(pattern)
	}
	return strings.Join(parts, sep)
}

// selectRows returns a query that turns the array parameters into rows. It calls unnest in the select list, where
// Postgres need not copy the arrays.
func (c columnList) selectRows() string {
	return "select " + c.join("unnest($N::TYPE[]) as NAME", ", ")
}

func (c columnList) typeOIDs() (oids []uint32) {
	known := map[string]uint32{"text": pgtype.TextOID, "bigint": pgtype.Int8OID, "bytea": pgtype.ByteaOID, "timestamptz": pgtype.TimestamptzOID}
	for _, kind := range c.types {
		oids = append(oids, known[kind])
	}
	return oids
}

// Single returns a statement that takes one row in a batch. sql must cast its integer parameters to bigint.
func Single(sql string) *Statement { return &Statement{single: sql} }

// Insert returns a statement that inserts rows, in the order in which they are added.
func Insert(table, columns string) *Statement {
	c := parseColumns(columns)
	into := fmt.Sprintf("insert into %s (%s) ", table, c.join("NAME", ", "))
	return &Statement{table: table, types: c.typeOIDs(), single: into + "values (" + c.join("$N::TYPE", ", ") + ")", multi: into + c.selectRows()}
}

// Upsert returns a statement that inserts or replaces rows. A row consists of the columns of the primary key, in the
// order of its index, and then the other columns.
func Upsert(table, key, others string) *Statement {
	return UpsertWith(table, key, others, parseColumns(others).join("NAME = excluded.NAME", ", "))
}

// Increment is like Upsert, but adds the values to those of an existing row.
func Increment(table, key, others string) *Statement {
	return UpsertWith(table, key, others, parseColumns(others).join("NAME = "+table+".NAME + excluded.NAME", ", "))
}

// UpsertWith is like Upsert, but updates an existing row by the given assignments, in which the new row is "excluded".
func UpsertWith(table, key, others, assignments string) *Statement {
	s, keys := Insert(table, key+", "+others), parseColumns(key)
	onConflict := fmt.Sprintf(" on conflict (%s) do update set %s", keys.join("NAME", ", "), assignments)
	s.single, s.multi, s.insertOnly = s.single+onConflict, s.multi+onConflict, s.multi
	s.newestFirst = newestFirstSQL(table, keys, parseColumns(key+", "+others), assignments) + onConflict
	return s
}

// newestFirstSQL returns a statement that updates the rows that exist, and inserts the others.
//
// A B-tree orders equal keys by their position in the table, so a backward scan of a growing table finds a row's newest
// version first. The last key column is compared by BETWEEN, because the planner ignores the order of a column that
// equals a constant.
func newestFirstSQL(table string, keys, all columnList, assignments string) string {
	last := keys.names[len(keys.names)-1]
	equal := strings.TrimSuffix(keys.join("t.NAME = input.NAME", " and "), "= input."+last)
	return fmt.Sprintf(`with found as materialized (
			select *, (select ctid from %[1]s t where %[2]s between input.%[3]s and input.%[3]s order by t.%[3]s desc limit 1) as version
			from (%[4]s) input),
		updated as (update %[1]s set %[5]s from found excluded where %[1]s.ctid = excluded.version returning excluded.version)
		insert into %[1]s (%[6]s) select %[6]s from found where version is null or version not in (select version from updated)`,
		table, equal, last, all.selectRows(), assignments, all.join("NAME", ", "))
}

// Delete returns a statement that deletes rows by key. It looks up the rows' ctids first, because Postgres might choose
// a slow plan for a plain join.
func Delete(table, key string) *Statement {
	c := parseColumns(key)
	return &Statement{table: table, types: c.typeOIDs(), deletes: true, multi: fmt.Sprintf(`delete from %[1]s where ctid = any(array(
		select t.ctid from (%[2]s) gone cross join lateral (select ctid from %[1]s where %[3]s offset 0) t))`,
		table, c.selectRows(), c.join(table+".NAME = gone.NAME", " and "))}
}
