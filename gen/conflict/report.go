package conflict

import (
	"fmt"
	"io"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/pangea-db/pangea/gen/measure"
)

// Report summarises which writes survived, over all pairs of conflicting writes.
type Report struct {
	Config         Config    `json:"config"`
	Pairs          int       `json:"pairs"`        // number of pairs sent
	Acknowledged   int       `json:"acknowledged"` // number of write pairs in which both writes were acknowledged
	UnknownOutcome int       `json:"unanswered"`   // writes that may or may not have taken effect
	Lost           int       `json:"lost"`         // number of write pairs that lost an acknowledged write
	Ordered        int       `json:"ordered"`      // pairs whose second write was sent after the first completed
	OlderWon       int       `json:"older_won"`    // number of pairs whose first write won, although it completed before the second was sent
	Wrong          []Verdict `json:"wrong"`        // write pairs whose final value differs between regions, or cannot result from the two writes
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

// EnoughAcknowledged reports whether both writes were acknowledged in at least 99 % of the write pairs.
func (r *Report) EnoughAcknowledged() bool { return r.Pairs > 0 && r.Acknowledged*100 >= r.Pairs*99 }

// Err returns an error if the regions violated the merge guarantee of the data class, or if too few writes were
// acknowledged for a meaningful result.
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
