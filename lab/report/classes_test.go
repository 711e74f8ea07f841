package report

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestClasses_AreThoseOfRegions(t *testing.T) {
	for _, want := range region.Classes() {
		if !slices.ContainsFunc(dataClassDescriptions(), func(c dataClassDescription) bool { return c.name == want }) {
			t.Errorf("the ledger says nothing of %v: add it to classes.go", want)
		}
	}
}
