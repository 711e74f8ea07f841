package conflict

import (
	"fmt"
	"io"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/pangea-db/pangea/gen/measure"
)

// Report summarises which writes survived, over all pairs of conflicting writes.
type Report struct {
	Config               Config        `json:"config"`
	PairCount            int           `json:"pairs"`        // number of pairs sent
	AcknowledgedPairs    int           `json:"acknowledged"` // number of write pairs in which both writes were acknowledged
	UnknownOutcomeWrites int           `json:"unanswered"`   // writes that may or may not have taken effect
	PairsWithLostWrite   int           `json:"lost"`         // number of write pairs that lost an acknowledged write
	SequentialPairs      int           `json:"ordered"`      // pairs whose second write was sent after the first completed
	OlderWriteWins       int           `json:"older_won"`    // number of pairs whose first write won, although it completed before the second was sent
	FailedVerdicts       []PairVerdict `json:"wrong"`        // write pairs whose final value differs between regions, or cannot result from the two writes
	Verdicts             []PairVerdict `json:"-"`
}

func (c *Runner) buildReport(verdicts []PairVerdict) *Report {
	r := &Report{Config: c.cfg, PairCount: len(verdicts), Verdicts: verdicts, FailedVerdicts: []PairVerdict{}}
	for i := range verdicts {
		v := &verdicts[i]
		r.AcknowledgedPairs += boolToInt(v.BothAcknowledged())
		for _, outcome := range v.Outcome {
			r.UnknownOutcomeWrites += boolToInt(outcome == measure.Unknown)
		}
		r.PairsWithLostWrite += boolToInt(v.LostAcknowledgedWrite())
		r.SequentialPairs += boolToInt(v.IsSequential())
		r.OlderWriteWins += boolToInt(v.OlderWriteWon())
		if v.Problem != "" {
			r.FailedVerdicts = append(r.FailedVerdicts, *v)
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

// EnoughPairsAcknowledged reports whether both writes were acknowledged in at least 99 % of the write pairs.
func (r *Report) EnoughPairsAcknowledged() bool {
	return r.PairCount > 0 && r.AcknowledgedPairs*100 >= r.PairCount*99
}

// Err returns an error if the regions violated the merge guarantee of the data class, or if too few writes were
// acknowledged for a meaningful result.
func (r *Report) Err() error {
	switch {
	case len(r.FailedVerdicts) > 0:
		return fmt.Errorf("%d of %d keys are wrong, the first: %s: %s", len(r.FailedVerdicts), r.PairCount, r.FailedVerdicts[0].Pair.Key, r.FailedVerdicts[0].Problem)
	case !r.EnoughPairsAcknowledged():
		return fmt.Errorf("%d of %d pairs were acknowledged: too few to show anything", r.AcknowledgedPairs, r.PairCount)
	case preservesBothWrites(r.Config.Class) && r.PairsWithLostWrite > 0:
		return fmt.Errorf("%d of %d pairs lost a write, and a %s loses none", r.PairsWithLostWrite, r.PairCount, r.Config.Class)
	}
	return nil
}

// Print writes the report in human-readable form.
func (r *Report) Print(out io.Writer) {
	t := table.NewWriter()
	t.SetOutputMirror(out)
	t.SetStyle(table.StyleLight)
	t.AppendRows([]table.Row{
		{"pairs of writes to one key", r.PairCount},
		{"both acknowledged", r.AcknowledgedPairs},
		{"writes with unknown outcome", r.UnknownOutcomeWrites},
		{map[bool]string{false: "pairs that lost an acknowledged write", true: "pairs with one write left, as it should be"}[r.Config.CausallyOrdered], r.PairsWithLostWrite},
		{"second sent after the first completed", r.SequentialPairs},
		{"of these, the second is gone", r.OlderWriteWins},
		{"keys that differ or are wrong", len(r.FailedVerdicts)},
	})
	t.Render()
}
