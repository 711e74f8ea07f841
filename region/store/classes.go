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

	lifecycles map[region.Class]*lifecycleTable // tombstones and expiry times of records, for each data class that supports deletion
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
	// fill loads the rows that a transaction needs from the cache into rows, and queues queries for those that are not
	// cached.
	fill(b *pgx.Batch, rows *state.Rows)
	// write queues the statements that store the changed rows.
	write(b *pgx.Batch, rows *state.Rows)
	// snapshot yields the rows in a key range, sorted as state.Row specifies. It omits keys pinned to this region,
	// which must not leave it.
	snapshot(s *Snapshot, keys keyRange) iter.Seq2[state.Row, error]
	// digest calls visit with the key and the text to hash for each row. The text has only the columns that must be
	// equal in all regions.
	digest(ctx context.Context, tx pgx.Tx, visit func(key, row string)) error
}

// tableLayout holds the table name and SQL fragments of one data class, from which class-independent queries are built.
type tableLayout struct {
	class     region.Class
	table     string // table name; the table must have a column "key" if its keys can be pinned to a region
	keyColumn string // name of the key column; "" means "key"
	createSQL string // DDL that runs outside the migrations, so that older builds can still open the database
	// minSchema is the schema version that the database gets when this table's first row is written. Older builds,
	// whose snapshots would omit the table, then refuse to open the database.
	minSchema     int32
	rowsAreEvents bool   // whether the write accounting (the ledger, I9) counts each row as one surviving write
	selectKeys    string // query for the keys of existing records, possibly with duplicates
	// selectParts is a subquery for one record's content as (name, value) rows. The enclosing query supplies the
	// record's key in the column "wanted", and skips null values.
	selectParts string
	// selectMembers is a subquery for one record's sorted tag or field names. The enclosing query supplies the record's
	// key in the column "wanted". It is "" for data classes without tags or fields.
	selectMembers string
	selectReport  string // query for this table's view in the SQL schema "report", which users query directly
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

// joinSQL calls fragment with the table layout of each data class, and joins the non-empty results with sep.
func (c *classStores) joinSQL(sep string, fragment func(*tableLayout) string) string {
	var parts []string
	for _, class := range c.all() {
		if part := fragment(class.describe()); part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, sep)
}
