package conflict

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/progress"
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
	bar := progress.Start(c.cfg.Progress, "pairs read", len(pending))
	defer bar.End()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxConcurrentReads)
	for _, i := range pending {
		group.Go(func() (err error) {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			verdicts[i], err = c.checkPair(pairs[i])
			bar.Step()
			return err
		})
	}
	return group.Wait()
}

func (c *Runner) checkPair(s SentPair) (PairVerdict, error) {
	v := PairVerdict{SentPair: s}
	for region := range c.clients {
		body, err := c.read(region, request.Read(c.cfg.Class.String(), s.Pair.Key))
		if err != nil {
			return v, err
		}
		found, strange := s.Pair.findSurvivingWrites(c.cfg.Class, body)
		v.RegionValues = append(v.RegionValues, found.Text)
		switch {
		case strange != nil:
			v.Problem = fmt.Sprintf("%s: %v", c.cfg.Regions[region].Name, strange)
		case region == 0:
			v.WriteSurvived = found.WriteSurvived
		case v.WriteSurvived != found.WriteSurvived || v.RegionValues[0] != found.Text:
			v.Problem = fmt.Sprintf("%s and %s differ", c.cfg.Regions[0].Name, c.cfg.Regions[region].Name)
		}
	}
	if v.Problem == "" && v.LostAcknowledgedWrite() && !v.WriteSurvived[0] && !v.WriteSurvived[1] {
		v.Problem = "no write is left"
	}
	return v, nil
}

// read sends r to a region and returns the response body, or nil if the key is absent.
func (c *Runner) read(region int, r request.Request) ([]byte, error) {
	var body bytes.Buffer
	response, err := c.clients[region].Do(r, &body)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read from %s: %w", c.cfg.Regions[region].Name, err)
	case response.Status == http.StatusNotFound:
		return nil, nil
	case response.Status != http.StatusOK:
		return nil, fmt.Errorf("%s responded %d to GET %s: %s", c.cfg.Regions[region].Name, response.Status, r.Path, bytes.TrimSpace(body.Bytes()))
	}
	return body.Bytes(), nil
}
