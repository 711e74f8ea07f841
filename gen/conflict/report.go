package conflict

import (
	"fmt"
	"io"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/pangea-db/pangea/gen/measure"
)

// Report summarises the verdicts of all pairs.
type Report struct {
	Config         Config    `json:"config"`
	Pairs          int       `json:"pairs"`        // number of pairs sent
	Acknowledged   int       `json:"acknowledged"` // pairs with both writes acknowledged
	UnknownOutcome int       `json:"unanswered"`   // writes that may or may not have taken effect
	Lost           int       `json:"lost"`         // pairs that lost an acknowledged write
	Ordered        int       `json:"ordered"`      // pairs whose second write was sent after the first completed
	OlderWon       int       `json:"older_won"`    // ordered pairs in which the first write won
	Wrong          []Verdict `json:"wrong"`        // pairs on which regions differ, or whose value no write explains
	Verdicts       []Verdict `json:"-"`
}

func (c *Runner) report(verdicts []Verdict) *Report {
	r := &Report{Config: c.cfg, Pairs: len(verdicts), Verdicts: verdicts, Wrong: []Verdict{}}
	for i := range verdicts {
		v := &verdicts[i]
		r.Acknowledged += boolToInt(v.Acknowledged())
		for _, outcome := range v.Outcome {
			r.UnknownOutcome += boolToInt(outcome == measure.Unknown)
		}
		r.Lost += boolToInt(v.Lost())
		r.Ordered += boolToInt(v.Ordered())
		r.OlderWon += boolToInt(v.OlderWon())
		if v.Problem != "" {
			r.Wrong = append(r.Wrong, *v)
		}
	}
	return r
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// EnoughAcknowledged reports whether at least 99 % of the pairs were acknowledged.
func (r *Report) EnoughAcknowledged() bool { return r.Pairs > 0 && r.Acknowledged*100 >= r.Pairs*99 }

// Err returns an error if a guarantee of the class was violated, or if too few pairs were acknowledged.
func (r *Report) Err() error {
	switch {
	case len(r.Wrong) > 0:
		return fmt.Errorf("%d of %d keys are wrong, the first: %s: %s", len(r.Wrong), r.Pairs, r.Wrong[0].Pair.Key, r.Wrong[0].Problem)
	case !r.EnoughAcknowledged():
		return fmt.Errorf("%d of %d pairs were acknowledged: too few to show anything", r.Acknowledged, r.Pairs)
	case preservesBothWrites(r.Config.Class) && r.Lost > 0:
		return fmt.Errorf("%d of %d pairs lost a write, and a %s loses none", r.Lost, r.Pairs, r.Config.Class)
	}
	return nil
}

// Print writes the report in human-readable form.
func (r *Report) Print(out io.Writer) {
	t := table.NewWriter()
	t.SetOutputMirror(out)
	t.SetStyle(table.StyleLight)
	t.AppendRows([]table.Row{
		{"pairs of writes to one key", r.Pairs},
		{"both acknowledged", r.Acknowledged},
		{"writes with unknown outcome", r.UnknownOutcome},
		{map[bool]string{false: "pairs that lost an acknowledged write", true: "pairs with one write left, as it should be"}[r.Config.Causal], r.Lost},
		{"second sent after the first completed", r.Ordered},
		{"of these, the second is gone", r.OlderWon},
		{"keys that differ or are wrong", len(r.Wrong)},
	})
	t.Render()
}
