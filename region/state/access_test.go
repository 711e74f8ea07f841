package state_test

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
)

func TestAccess_IndexEntries(t *testing.T) {
	d := index.Definition{Class: region.Prefs, Fields: []index.Field{{Name: "country"}, {Name: "city"}}}
	stored := func(name string) string { return map[string]string{"country": `"DE"`, "city": `"Bonn"`}[name] }
	entry := func(city string) index.Entry {
		return d.EntryOf("k", func(i int) string { return []string{`"DE"`, city}[i] })
	}
	for field, want := range map[string][]index.Entry{"city": {entry(`"Bonn"`), entry(`"Ulm"`)}, "other": nil} {
		written := state.AccessesOfWrites([]region.Write{{Op: region.PatchPrefs, Key: "k", Fields: []region.Field{{Name: field, Value: `"Ulm"`}}}})
		merged := state.AccessesOfEntries([]*region.Entry{{Events: []region.Event{
			{Kind: region.PrefSet, Key: "k", Member: "name", Value: "1"}, {Kind: region.PrefSet, Key: "k", Member: field, Value: `"Ulm"`},
		}}})
		for _, a := range slices.Concat(written, merged) {
			if got := a.IndexEntries(d, stored); !slices.Equal(got, want) {
				t.Errorf("%+v uses the entries %q, want %q", a, got, want)
			}
		}
	}
}
