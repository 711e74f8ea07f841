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
	Pair    Pair               `json:"pair"`
	Outcome [2]measure.Outcome `json:"outcome"`
	Sent    [2]time.Time       `json:"sent"`
	Done    [2]time.Time       `json:"done"`
}

// Ordered reports whether the writes are ordered in real time: the first completed before the second was sent.
func (s *SentPair) Ordered() bool { return s.Done[0].Before(s.Sent[1]) }

// Acknowledged reports whether both writes were acknowledged.
func (s *SentPair) Acknowledged() bool {
	return s.Outcome[0] == measure.OK && s.Outcome[1] == measure.OK
}

// Send sends the pairs of conflicting writes at the configured rate, and returns them with their outcomes. Cancelling
// ctx ends it early.
func (c *Runner) Send(ctx context.Context) []SentPair {
	c.initialLedger, c.initialLedgerErr = c.readLedgers()
	shots := make([]SentPair, c.cfg.Pairs)
	var group errgroup.Group
	group.SetLimit(maxPairsInFlight)
	var sent int
	bar := progress.Start(c.cfg.Progress, "pairs fired", c.cfg.Pairs)
	gen.SendAtRate(ctx, time.Now(), c.cfg.Rate, uint64(c.cfg.Pairs), func(i uint64, _ time.Time) {
		sent = int(i) + 1
		group.Go(func() error {
			shots[i].Pair = c.PairAt(int(i))
			c.sendPair(&shots[i])
			bar.Step()
			return nil
		})
	})
	_ = group.Wait() // the goroutines never return an error
	bar.End()
	return shots[:sent]
}

// sendPair sends both writes of a pair and waits for their responses or timeouts.
func (c *Runner) sendPair(s *SentPair) {
	if c.cfg.Causal {
		c.write(s, 1, c.write(s, 0, ""))
		return
	}
	var second sync.WaitGroup
	second.Go(func() {
		time.Sleep(c.cfg.Gap)
		c.write(s, 1, "")
	})
	c.write(s, 0, "")
	second.Wait()
}

// write sends the pair's first (side 0) or second (side 1) write, and returns the version vector of the response. The
// region must first have applied the version vector in the parameter seen, if it is not empty.
func (c *Runner) write(s *SentPair, side int, seen string) (vector string) {
	kind, request := c.cfg.Class.Write(s.Pair.Key, s.Pair.mark(side))
	request.MinVector = seen
	var body bytes.Buffer
	s.Sent[side] = time.Now()
	response, err := c.clients[s.Pair.Sides[side].Region].Do(request, &body)
	s.Done[side] = time.Now()
	s.Outcome[side] = measure.OutcomeOf(kind, response.Status, err)
	var parsed struct {
		Vector string `json:"version_vector"`
	}
	_ = json.Unmarshal(body.Bytes(), &parsed) // ignore the error: a failed write has no version vector, and its outcome is recorded above
	return parsed.Vector
}
