package store

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// classStores holds the storage implementation of each data class.
type classStores struct {
	profile *table[string, crdt.Register]
	counter *table[string, crdt.Shares]
	tags    *table[state.Member, crdt.Dots]
	prefs   *table[state.Member, crdt.Register]
	handle  handleStore
	text    *textStore
	stock   *table[string, crdt.Stock]

	lifecycles map[region.Class]*lifecycleTable // tombstones and expiries, for each deletable class
}

func newClassStores(s *Store) classStores {
	c := classStores{newProfiles(s), newCounters(s), newTags(s), newPrefs(s), newHandles(s), newTexts(s), newStocks(s), map[region.Class]*lifecycleTable{}}
	for _, class := range region.Classes() {
		if class.Deletable() {
			c.lifecycles[class] = newLifecycleTable(s, class)
		}
	}
	return c
}

// all returns the stores of all classes, in the order of region.Classes.
func (c *classStores) all() []classStore {
	return []classStore{c.profile, c.counter, c.tags, c.prefs, c.handle, c.text, c.stock}
}

func (c *classStores) layoutOf(class region.Class) *tableLayout {
	return c.all()[slices.Index(region.Classes(), class)].describe()
}

// classStore reads and writes the table of one data class.
type classStore interface {
	describe() *tableLayout
	// fill loads a transaction's read set into rows, and queues queries for the rows that are not cached.
	fill(b *pgx.Batch, rows *state.Rows)
	// write queues the statements that store the changed rows.
	write(b *pgx.Batch, rows *state.Rows)
	// snapshot yields the rows in a key range in the order of state.Row. It omits keys pinned to this region.
	snapshot(s *Snapshot, keys keyRange) iter.Seq2[state.Row, error]
	// digest calls visit for each row, with its key and a text form of the columns that are equal in all regions.
	digest(ctx context.Context, tx pgx.Tx, visit func(key, row string)) error
}

// tableLayout holds the table name and SQL fragments of one data class, from which class-independent queries are built.
type tableLayout struct {
	class         region.Class
	table         string // table name; the table of a pinnable class has a column "key"
	keyColumn     string // name of the key column; "" means "key"
	createSQL     string // DDL that runs outside the migrations, so that older builds can still open the database
	minSchema     int32  // schema version set by the first row, to lock out builds whose snapshots would omit the table
	rowsAreEvents bool   // whether the ledger counts each row as one live event (I9)
	selectKeys    string // query for the keys of existing records, possibly with duplicates
	selectParts   string // query for the region.Item parts (name, value) of the key in column "wanted"; nulls are skipped
	selectMembers string // query for the sorted tags or fields of the key in column "wanted"; "" for other classes
	selectReport  string // query behind the class's view in the SQL schema "report"
}

func (l *tableLayout) describe() *tableLayout { return l }

// maxSchemaVersion returns the newest schema version that this build supports.
func (c *classStores) maxSchemaVersion() (version int32) {
	version = schemaVersionFor(format.Newest)
	for _, class := range c.all() {
		version = max(version, class.describe().minSchema)
	}
	return version
}

// joinSQL calls fragment for each class, and joins the non-empty results with sep.
func (c *classStores) joinSQL(sep string, fragment func(*tableLayout) string) string {
	var parts []string
	for _, class := range c.all() {
		if part := fragment(class.describe()); part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, sep)
}
