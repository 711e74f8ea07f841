package region_test

import (
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestConflictID(t *testing.T) {
	for text, want := range map[string]region.ConflictID{
		"us-17":                    {Region: "us", Number: 17},
		"us-east-1-9":              {Region: "us-east-1", Number: 9},
		"us-4294967297":            {Region: "us", Number: 1<<32 + 1},
		"us.2-17":                  {Region: "us", Number: 2<<32 + 17},
		"us-east-1.70000-1":        {Region: "us-east-1", Number: 70000<<32 + 1},
		"us.2147483647-4294967294": {Region: "us", Number: 1<<63 - 2},
		"":                         {},
		"17":                       {},
		"-17":                      {},
		"us-":                      {},
		"us-0":                     {},
		"us--1":                    {Region: "us-", Number: 1},
		"us-x":                     {},
		"us.1-17":                  {},
		"us.2-0":                   {},
		"us.2-4294967296":          {},
		".2-17":                    {},
		"us-9223372036854775807":   {}, // there is none after it
		"us-92233720368547758070":  {},
	} {
		id, err := region.ParseConflictID(text)
		if id != want || (err == nil) == (want == region.ConflictID{}) {
			t.Errorf("%q is %+v, %v; want %+v", text, id, err, want)
		}
		if err == nil && id.String() != text {
			t.Errorf("%q is written %q", text, id)
		}
	}
}

// A region of an older build, started on a newer one's database, wrote numbers only.
func TestConflictID_ANumberNamesTheSame(t *testing.T) {
	if id, err := region.ParseConflictID("us-8589934609"); err != nil || id.String() != "us.2-17" {
		t.Errorf("got %v, %v", id, err)
	}
}
