package store

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

func TestClasses_AreThoseOfTheRegion(t *testing.T) {
	var listed []region.Class
	classes := newClassStores(&Store{})
	for _, c := range classes.all() {
		listed = append(listed, c.describe().class)
	}
	if !slices.Equal(listed, region.Classes()) {
		t.Errorf("the store has %v, want %v", listed, region.Classes())
	}
}

func TestClasses_ANewFormatIsANewSchema(t *testing.T) {
	classes := newClassStores(&Store{})
	for _, class := range classes.all() {
		if l := class.describe(); l.class.MinFormat() >= format.Deletion { // its first event raises the version
			l.minSchema = schemaVersionFor(l.class.MinFormat())
		}
	}
	for _, a := range classes.all() {
		for _, b := range classes.all() {
			if older, newer := a.describe(), b.describe(); older.class.MinFormat() < newer.class.MinFormat() && older.minSchema >= newer.minSchema {
				t.Errorf("%s has schema %d: a build that knows %s, and not it, would use its database", newer.class, newer.minSchema, older.class)
			}
		}
	}
}
