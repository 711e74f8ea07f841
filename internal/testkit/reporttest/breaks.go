package reporttest

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/lab/report"
)

// WantBroken fails the test unless the broken claims of r are exactly want, in order.
func WantBroken(t testing.TB, r *report.Record, want ...string) {
	t.Helper()
	var broken []string
	for _, c := range r.FailedClaims() {
		broken = append(broken, c.Text)
	}
	if !slices.Equal(broken, want) || len(r.Claims) == 0 {
		t.Errorf("of %d claims these are broken:\n%q\nwant\n%q", len(r.Claims), broken, want)
	}
}

// WantAllBroken fails the test if any claim of r holds. It is meant for a record without measurements.
func WantAllBroken(t testing.TB, r *report.Record) {
	t.Helper()
	for _, c := range r.Claims {
		if c.Held {
			t.Errorf("%s: held, by %s", c.Text, c.Found)
		}
	}
	if len(r.Claims) == 0 {
		t.Error("there are no claims")
	}
}
