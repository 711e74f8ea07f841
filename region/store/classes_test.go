package store

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

func TestClasses_AreThoseOfTheRegion(t *testing.T) {
	var listed []region.Class
	classes := newDataClassStores(&Store{})
	for _, c := range classes.all() {
		listed = append(listed, c.layout().class)
	}
	if !slices.Equal(listed, region.Classes()) {
		t.Errorf("the store has %v, want %v", listed, region.Classes())
	}
}

func TestClasses_ANewFormatIsANewSchema(t *testing.T) {
	classes := newDataClassStores(&Store{})
	for _, class := range classes.all() {
		if l := class.layout(); l.class.MinFormat() >= format.Deletion { // its first event raises the version
			l.minSchemaVersion = schemaVersionFor(l.class.MinFormat())
		}
	}
	for _, a := range classes.all() {
		for _, b := range classes.all() {
			if older, newer := a.layout(), b.layout(); older.class.MinFormat() < newer.class.MinFormat() && older.minSchemaVersion >= newer.minSchemaVersion {
				t.Errorf("%s has schema %d: a build that knows %s, and not it, would use its database", newer.class, newer.minSchemaVersion, older.class)
			}
		}
	}
}
