package residency

import (
	"testing"

	"github.com/pangea-db/pangea/internal/testkit/reporttest"
)

// sound is a world in which everything is as it should be: 0 is pinned, 1 has no home, 2 was not withheld.
func sound() (*Finding, []Marker, map[location]map[int]bool) {
	f := &Finding{Stages: []*Stage{{Name: "no fault", Acknowledged: 1}}, Compared: 1, LedgerEvents: 3, Donors: []string{home}}
	found := map[location]map[int]bool{{home, tables}: {0: true, 1: true, 2: true}, {"us_eu_http", link}: {1: true, 2: true}}
	for _, what := range []string{tables, database, stream} {
		found[location{"us", what}] = map[int]bool{1: true, 2: true}
	}
	return f, []Marker{{Kind: pinned}, {Kind: replicated}, {Kind: leakedOnPurpose}}, found
}

func TestRecord_Claims(t *testing.T) {
	for _, test := range []struct {
		want  []string
		spoil func(*Finding, map[location]map[int]bool)
	}{
		{nil, func(*Finding, map[location]map[int]bool) {}},
		{[]string{"nothing of a pinned record leaves its region"}, func(_ *Finding, found map[location]map[int]bool) { found[location{"us", logs}] = map[int]bool{0: true} }},
		{[]string{"nothing of a pinned record leaves its region"}, func(_ *Finding, found map[location]map[int]bool) { found[location{"us_eu_http", link}][0] = true }},
		{[]string{"the same search finds all that eu has acknowledged there"}, func(f *Finding, _ map[location]map[int]bool) { f.Missing = []string{"a mark"} }},
		{[]string{"eu shows every counter as it has acknowledged it"}, func(f *Finding, _ map[location]map[int]bool) { f.Miscounted = []string{"a counter"} }},
		{[]string{"a region with empty disks has installed a snapshot of eu"}, func(f *Finding, _ map[location]map[int]bool) { f.Donors = []string{"us"} }},
		{[]string{"it finds keys without a home in tables, files and streams of others, and on links"}, func(_ *Finding, found map[location]map[int]bool) { delete(found, location{"us", stream}) }},
		{[]string{"it finds pinned keys elsewhere once they are not withheld"}, func(_ *Finding, found map[location]map[int]bool) { delete(found[location{"us", tables}], 2) }},
		{[]string{"the ledgers of all regions balance"}, func(f *Finding, _ map[location]map[int]bool) { f.Unbalanced = []string{"a row"} }},
		{[]string{"all regions converge"}, func(f *Finding, _ map[location]map[int]bool) { f.Difference = "they differ" }},
	} {
		f, sent, found := sound()
		test.spoil(f, found)
		f.tallyMarkers(sent, found)
		reporttest.WantBroken(t, buildRecord(f), test.want...)
	}
}

func TestRecord_OfNothingHoldsNothing(t *testing.T) {
	reporttest.WantAllBroken(t, buildRecord(&Finding{Difference: "?"}))
}
