package report

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestClasses_AreThoseOfRegions(t *testing.T) {
	for _, want := range region.Classes() {
		if !slices.ContainsFunc(classDesigns(), func(c classDesign) bool { return c.name == want }) {
			t.Errorf("the ledger says nothing of %v: add it to classes.go", want)
		}
	}
}
