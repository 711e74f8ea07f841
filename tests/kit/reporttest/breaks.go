package reporttest

import (
	"slices"
	"testing"

	"github.com/pangea-db/pangea/lab/report"
)

// WantFailedClaims fails the test unless the failed claims (assertions) of the experiment's report are exactly want, in
// order.
func WantFailedClaims(t testing.TB, r *report.Record, want ...string) {
	t.Helper()
	var broken []string
	for _, c := range r.FailedAssertions() {
		broken = append(broken, c.Text)
	}
	if !slices.Equal(broken, want) || len(r.Assertions) == 0 {
		t.Errorf("of %d claims these are broken:\n%q\nwant\n%q", len(r.Assertions), broken, want)
	}
}

// WantAllClaimsFailed fails the test if any claim (assertion) of the experiment's report holds. Use it to check that no
// claim passes without measurements.
func WantAllClaimsFailed(t testing.TB, r *report.Record) {
	t.Helper()
	for _, c := range r.Assertions {
		if c.Passed {
			t.Errorf("%s: held, by %s", c.Text, c.Observed)
		}
	}
	if len(r.Assertions) == 0 {
		t.Error("there are no claims")
	}
}
