package conflict

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
)

// PairVerdict is the result of checking one pair of conflicting writes in all regions.
type PairVerdict struct {
	SentPair
	RegionValues  []string `json:"values"`   // final value in each region
	WriteSurvived [2]bool  `json:"survived"` // for each of the two writes, whether its effect is visible in Config.Regions[0]
	Problem       string   `json:"problem,omitempty"`
}

// LostAcknowledgedWrite reports whether either write of the pair was acknowledged but is missing from the final value.
func (v *PairVerdict) LostAcknowledgedWrite() bool { return v.isWriteLost(0) || v.isWriteLost(1) }

func (v *PairVerdict) isWriteLost(side int) bool {
	return v.Outcome[side] == measure.OK && !v.WriteSurvived[side]
}

// OlderWriteWon reports whether the first write won, although the second was sent after the first had completed.
func (v *PairVerdict) OlderWriteWon() bool {
	return v.IsSequential() && v.isWriteLost(1) && v.WriteSurvived[0]
}

// pollInterval is the pause before rereading the keys on which the regions have not converged yet.
const pollInterval = 300 * time.Millisecond

// Check reads the key of each write pair from every region, and reports which writes survived. It rereads unconverged
// keys until Config.ConvergenceTimeout has passed. It returns an error only if a region cannot be read or ctx is done.
func (c *Runner) Check(ctx context.Context, pairs []SentPair) (*Report, error) {
	verdicts := make([]PairVerdict, len(pairs))
	pending := make([]int, len(pairs))
	for i := range pairs {
		pending[i] = i
	}
	for begun := time.Now(); ; {
		if err := c.checkPendingPairs(ctx, pairs, verdicts, pending); err != nil {
			return nil, err
		}
		pending = slices.DeleteFunc(pending, func(i int) bool { return c.isVerdictFinal(&verdicts[i]) })
		if len(pending) == 0 || time.Since(begun) >= c.cfg.ConvergenceTimeout {
			return c.buildReport(verdicts), nil
		}
		if !poll.Sleep(ctx, pollInterval) {
			return nil, ctx.Err()
		}
	}
}

func (c *Runner) isVerdictFinal(v *PairVerdict) bool {
	return v.Problem == "" && !(preservesBothWrites(c.cfg.Class) && v.LostAcknowledgedWrite())
}

// checkPendingPairs rereads the write pairs whose indexes are listed in pending, and stores the results in verdicts.
func (c *Runner) checkPendingPairs(ctx context.Context, pairs []SentPair, verdicts []PairVerdict, pending []int) error {
	return gen.ForEachWithProgress(ctx, c.cfg.Progress, "pairs read", maxConcurrentReads, pending, func(_, i int) (err error) {
		verdicts[i], err = c.checkPair(pairs[i])
		return err
	})
}

func (c *Runner) checkPair(s SentPair) (PairVerdict, error) {
	v := PairVerdict{SentPair: s}
	for region, at := range c.clients {
		body, status, err := at.Fetch(request.Read(c.cfg.Class.String(), s.Pair.Key).Path)
		if status == http.StatusNotFound {
			body = nil // the key is absent
		} else if err != nil {
			return v, fmt.Errorf("read from %s: %w", at.Name, err)
		}
		found, strange := s.Pair.findSurvivingWrites(c.cfg.Class, body)
		v.RegionValues = append(v.RegionValues, found.Text)
		switch {
		case strange != nil:
			v.Problem = fmt.Sprintf("%s: %v", at.Name, strange)
		case region == 0:
			v.WriteSurvived = found.WriteSurvived
		case v.WriteSurvived != found.WriteSurvived || v.RegionValues[0] != found.Text:
			v.Problem = fmt.Sprintf("%s and %s differ", c.cfg.Regions[0].Name, at.Name)
		}
	}
	if v.Problem == "" && v.LostAcknowledgedWrite() && !v.WriteSurvived[0] && !v.WriteSurvived[1] {
		v.Problem = "no write is left"
	}
	return v, nil
}

// selfTestTimeout limits the wait for the self-test's write to reach every region.
const selfTestTimeout = 30 * time.Second

// SelfTest reports whether the checker detects a lost write. It sends only the first write of an extra pair, but marks
// both writes as acknowledged.
func (c *Runner) SelfTest(ctx context.Context) (found bool, err error) {
	s := SentPair{Pair: c.PairAt(c.cfg.PairCount)}
	c.sendWrite(&s, 0, "")
	if s.Outcome[0] != measure.OK {
		return false, fmt.Errorf("plant a loss: %s did not take the write", c.cfg.Regions[s.Pair.Writes[0].RegionIndex].Name)
	}
	s.SentAt[1], s.CompletedAt[1] = time.Now(), time.Now()
	for begun := time.Now(); ; {
		v, err := c.checkPair(s)
		if err != nil {
			return false, err
		}
		if v.Problem == "" || time.Since(begun) > selfTestTimeout {
			return v.Problem == "" && v.LostAcknowledgedWrite(), nil
		}
		if !poll.Sleep(ctx, pollInterval) {
			return false, ctx.Err()
		}
	}
}
