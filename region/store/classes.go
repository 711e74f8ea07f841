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

// classes are what the database has of each data class. Each has a file of its own.
type classes struct {
	profile *table[string, crdt.Register]
	counter *table[string, crdt.Shares]
	tags    *table[state.Member, crdt.Dots]
	prefs   *table[state.Member, crdt.Register]
	handle  handles
	text    *texts
	stock   *table[string, crdt.Stock]

	lives map[region.Class]*lives // of the classes that are deletable
}

func newClasses(s *Store) classes {
	c := classes{newProfiles(s), newCounters(s), newTags(s), newPrefs(s), newHandles(s), newTexts(s), newStocks(s), map[region.Class]*lives{}}
	for _, class := range region.Classes() {
		if class.Deletable() {
			c.lives[class] = newLives(s, class)
		}
	}
	return c
}

// all are in the order of region.Classes.
func (c *classes) all() []class {
	return []class{c.profile, c.counter, c.tags, c.prefs, c.handle, c.text, c.stock}
}

func (c *classes) of(class region.Class) *layout {
	return c.all()[slices.Index(region.Classes(), class)].about()
}

// class is what the store does for a data class.
type class interface {
	about() *layout
	// fill reads the rows that a cycle wants, unless they are cached.
	fill(b *pgx.Batch, rows *state.Rows)
	// write writes those that have changed.
	write(b *pgx.Batch, rows *state.Rows)
	// snapshot yields the rows of some keys in the order of state.Row, without the keys that stay in this region.
	snapshot(s *Snapshot, keys span) iter.Seq2[state.Row, error]
	// digest calls see with what regions have in common of each row: the key, and all else as text.
	digest(ctx context.Context, tx pgx.Tx, see func(key, row string)) error
}

// layout is what queries over all classes know of one.
type layout struct {
	class   region.Class
	table   string // has a column key, if the class is pinnable
	key     string // the column of the table that has the keys, if it is not called key
	create  string // makes the table, if no migration does: older builds can still use the database
	schema  int32  // of such a table: the version of the schema from its first row on, which snapshots of older builds would lack
	events  bool   // a row is an event that has not ended (I9)
	keys    string // selects the keys of the records that exist, once or more each
	parts   string // selects name and value of each part of the record with the key wanted (region.Item); a null value is no part
	members string // selects the tags or fields of the key wanted, in order; "" if the class has none
	report  string // selects key, value and more columns of the records that exist, for the view in the schema report
}

func (l *layout) about() *layout { return l }

// schema is the newest version of the schema that this build knows.
func (c *classes) schema() (version int32) {
	version = schemaOf(format.Newest)
	for _, class := range c.all() {
		version = max(version, class.about().schema)
	}
	return version
}

// sql joins what write returns for each class, unless that is "".
func (c *classes) sql(between string, write func(*layout) string) string {
	var parts []string
	for _, class := range c.all() {
		if part := write(class.about()); part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, between)
}
