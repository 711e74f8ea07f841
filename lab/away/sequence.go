package away

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
)

// writeSequence measures the losses of a class for which the history checker cannot: the history has no stock, and the
// response to a text edit does not reveal its log position. One client appends single characters to a text, or takes
// single units from a stock. A log loses only its end, so the final value shows which of the writes survived.
type writeSequence struct {
	kind     WriteKind
	key      string
	ackedAt  []time.Time
	survived int
}

const (
	sequenceUnits = 1_000_000 // the initial size of a stock, so large that no take needs another region
	sequencePause = 15 * time.Millisecond
)

// prepareSequences creates the sequences of the round with index i, and their stocks in all regions.
func (r *DataLossRound) prepareSequences(ctx context.Context, w *experiment.World, i int) error {
	for _, kind := range r.Load.sequenceKinds() {
		s := &writeSequence{kind: kind, key: fmt.Sprintf("sequence-%s-%d-%d-%s", r.Fault, w.Seed(), i, kind.Ack)}
		if r.sequences = append(r.sequences, s); kind.Class != stockClass {
			continue
		}
		if _, err := callUntilAvailable(ctx, w.Regions[r.Region], request.AddStock(s.key, sequenceUnits)); err != nil {
			return err
		}
	}
	_, err := w.AwaitReplication(ctx)
	return err
}

// startSequences sends the sequences to the region that is to fail. The returned function ends them.
func (r *DataLossRound) startSequences(ctx context.Context, w *experiment.World) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var sending sync.WaitGroup
	for _, s := range r.sequences {
		sending.Go(func() { s.send(ctx, w.Regions[r.Region]) })
	}
	return func() {
		cancel()
		sending.Wait()
	}
}

// send writes until ctx ends, or until the outcome of a write is unknown.
func (s *writeSequence) send(ctx context.Context, to *client.Client) {
	write := request.TakeStock(s.key, 1)
	if s.kind.Class == textClass {
		write = request.Splice(s.key, request.Edit{At: request.End, Insert: "x"})
	}
	write.Ack = s.kind.Ack
	for poll.Sleep(ctx, sequencePause) {
		if _, err := to.Call(write); err == nil {
			s.ackedAt = append(s.ackedAt, time.Now())
		} else if !isUnavailable(err) {
			return
		}
	}
}

// countSurvivors reads how many of the writes took effect. The regions must have converged.
func (s *writeSequence) countSurvivors(ctx context.Context, from *client.Client) error {
	found, err := callUntilAvailable(ctx, from, request.Read(s.kind.Class, s.key))
	if s.kind.Class == stockClass {
		s.survived = int(sequenceUnits - found.Left)
	} else if s.survived = len(found.Text); errors.Is(err, request.Reason("absent")) {
		return nil
	}
	if err == nil && (s.survived < 0 || s.survived > len(s.ackedAt)+1) {
		return fmt.Errorf("%s %s shows %d writes, but %d were acknowledged", s.kind.Class, s.key, s.survived, len(s.ackedAt))
	}
	return err
}

// stats counts the sequence's losses in a failure at the given time.
func (s *writeSequence) stats(failedAt time.Time) AckedWriteStats {
	a := AckedWriteStats{Total: len(s.ackedAt), Lost: max(0, len(s.ackedAt)-s.survived)}
	if a.Lost > 0 {
		a.OldestLostAge = failedAt.Sub(s.ackedAt[s.survived])
	}
	return a
}

// isUnavailable reports whether a request was refused without effect.
func isUnavailable(err error) bool {
	p, responded := errors.AsType[*request.Problem](err)
	return responded && p.Status == http.StatusServiceUnavailable
}

// callUntilAvailable repeats r for up to a minute while a region that has just recovered refuses it.
func callUntilAvailable(ctx context.Context, to *client.Client, r request.Request) (response request.Response, err error) {
	timeout := experiment.PollUntil(ctx, time.Minute, 100*time.Millisecond, func() (bool, error) {
		response, err = to.Call(r)
		return !isUnavailable(err), nil
	})
	if err = errors.Join(err, timeout); err != nil {
		err = fmt.Errorf("%s %s: %w", r.Method, r.Path, err)
	}
	return response, err
}
