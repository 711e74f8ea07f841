package experiment

import (
	"errors"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/lab/report"
)

// Whatever the verdict sends a reader to the table for is there.
func TestOutcome_SaysWhatWentWrong(t *testing.T) {
	held := report.Claim{Text: "it lasts", Held: true}
	broken := report.Claim{Text: "it is fast", Found: "9 s", TimingDependent: true}
	for want, o := range map[string]experimentOutcome{
		"– none no docker":                      {err: errors.New("no docker")},
		"1 of 1 soak.md":                        {record: &report.Record{Claims: []report.Claim{held}}},
		"1 of 1 soak.md its stack is left over": {record: &report.Record{Claims: []report.Claim{held}}, err: errors.New("its stack is left over")},
		"1 of 2 soak.md it is fast: 9 s (a busy machine may break it)": {
			record: &report.Record{Claims: []report.Claim{held, broken}}, err: errors.New("1 of 2 claims do not hold"),
		},
	} {
		o.name = "soak"
		row := o.tableRow()
		if got := strings.TrimSpace(strings.Join([]string{row[1], row[3], row[4]}, " ")); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if err := failureSummary([]experimentOutcome{o}); (err == nil) != (o.err == nil) {
			t.Errorf("%s: the verdict is %v", want, err)
		}
	}
}
