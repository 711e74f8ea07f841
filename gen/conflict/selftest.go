package conflict

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/poll"
)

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
