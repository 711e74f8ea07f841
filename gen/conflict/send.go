package conflict

import (
	"bytes"
	"context"
	"encoding/json"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/progress"
)

// SentPair is a pair together with the outcome and timing of its two writes.
type SentPair struct {
	Pair        WritePair          `json:"pair"`
	Outcome     [2]measure.Outcome `json:"outcome"`
	SentAt      [2]time.Time       `json:"sent"`
	CompletedAt [2]time.Time       `json:"done"`
}

// IsSequential reports whether the writes are ordered in real time: the first completed before the second was sent.
func (s *SentPair) IsSequential() bool { return s.CompletedAt[0].Before(s.SentAt[1]) }

// BothAcknowledged reports whether both writes were acknowledged.
func (s *SentPair) BothAcknowledged() bool {
	return s.Outcome[0] == measure.OK && s.Outcome[1] == measure.OK
}

// SendPairs sends the pairs of conflicting writes at the configured rate, and returns them with their outcomes. Cancelling
// ctx ends it early.
func (c *Runner) SendPairs(ctx context.Context) []SentPair {
	c.initialOverwrites, c.initialOverwritesErr = c.readOverwriteCounts()
	pairs := make([]SentPair, c.cfg.PairCount)
	var group errgroup.Group
	group.SetLimit(maxPairsInFlight)
	bar := progress.Start(c.cfg.Progress, "pairs fired", c.cfg.PairCount)
	sent := gen.SendAtRate(ctx, time.Now(), c.cfg.PairsPerSecond, uint64(c.cfg.PairCount), func(i uint64, _ time.Time) {
		group.Go(func() error {
			pairs[i].Pair = c.PairAt(int(i))
			c.sendPair(&pairs[i])
			bar.Step()
			return nil
		})
	})
	_ = group.Wait() // the goroutines never return an error
	bar.End()
	return pairs[:sent]
}

// sendPair sends both writes of a pair and waits for their responses or timeouts.
func (c *Runner) sendPair(s *SentPair) {
	if c.cfg.CausallyOrdered {
		c.sendWrite(s, 1, c.sendWrite(s, 0, ""))
		return
	}
	var second sync.WaitGroup
	second.Go(func() {
		time.Sleep(c.cfg.SecondWriteDelay)
		c.sendWrite(s, 1, "")
	})
	c.sendWrite(s, 0, "")
	second.Wait()
}

// sendWrite sends the pair's first (side 0) or second (side 1) write, and returns the version vector of the response.
// If minVector is not empty, the region waits until it has applied that vector.
func (c *Runner) sendWrite(s *SentPair, side int, minVector string) (vector string) {
	kind, request := c.cfg.Class.BuildWrite(s.Pair.Key, s.Pair.writePayload(side))
	request.MinVector = minVector
	var body bytes.Buffer
	s.SentAt[side] = time.Now()
	response, err := c.clients[s.Pair.Writes[side].RegionIndex].Do(request, &body)
	s.CompletedAt[side] = time.Now()
	s.Outcome[side] = measure.OutcomeOf(kind, response.Status, err)
	var parsed struct {
		Vector string `json:"version_vector"`
	}
	_ = json.Unmarshal(body.Bytes(), &parsed) // ignore the error: a failed write has no version vector, and its outcome is recorded above
	return parsed.Vector
}
