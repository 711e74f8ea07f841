package handles

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// CommitBatch writes an atomic batch that claims or releases handles (unique names), as the coordinator of a two-phase
// commit (I15). First the owning regions reserve the handles. Then this region commits all of the batch's writes in one
// log entry, so every region applies all of them or none.
//
// If one write is refused, the error is a *region.BatchLineError. The elements of batch.Lines are modified.
func (h *Handles) CommitBatch(ctx context.Context, batch region.Write, peers AckOptions) (region.Result, error) {
	if older := h.deps.Positions.PeersWithoutFeature(region.ReadsFormat(format.Atomic)); len(older) > 0 {
		return region.Result{}, &region.RetryLaterError{Reason: "an older build, which lacks batches with handles, runs in " + strings.Join(older, " and ")}
	}
	if !h.deps.Positions.CanResolveReservations() { // A reserved name stays blocked until this region commits or aborts the batch.
		return region.Result{}, &UnavailableError{"this region cannot commit decisions now"}
	}
	for id, since := h.batches.newID(h.cfg.Region), time.Now(); ; {
		names, err := h.collectHandles(ctx, batch.BatchWrites)
		if err != nil {
			return region.Result{}, err
		}
		result, err := h.tryCommitBatch(ctx, id, batch, names, peers)
		if err == nil {
			return result, h.waitReplicated(ctx, result.Position, names, peers)
		}
		if !errors.Is(err, region.ErrHandleContended) || time.Since(since) > h.cfg.OwnerTimeout {
			return region.Result{}, err
		}
	}
}

// tryCommitBatch reserves the handles and commits the batch. It aborts the reservations if the batch fails or is an
// idempotent replay.
func (h *Handles) tryCommitBatch(ctx context.Context, id region.BatchID, batch region.Write, names []*handleInBatch, peers AckOptions) (result region.Result, err error) {
	defer h.batches.begin(id)()
	if err = h.reserveAll(ctx, id, names, peers.Timeout); err == nil {
		attachReservations(batch.BatchWrites, names)
		result, err = h.deps.Writer.Do(ctx, batch)
	} else if batch.Idempotency.Key != "" { // an earlier attempt may have committed, so ask the writer for its saved result
		if earlier, why := h.deps.Writer.Do(ctx, batch); why == nil || errors.Is(why, region.ErrIdempotencyKeyReused) {
			result, err = earlier, why
		}
	}
	if err != nil || result.Replayed {
		h.abortReservations(ctx, names)
	}
	return result, err
}

// reserveAll is the prepare phase of the two-phase commit. It returns nil once all handles are reserved and the
// reservations have replicated to this region, where the commit checks them. It retries while a handle's owner is
// changing.
func (h *Handles) reserveAll(ctx context.Context, id region.BatchID, names []*handleInBatch, wait time.Duration) error {
	for missing, since := names, time.Now(); ; {
		h.reserveAtOwners(ctx, id, missing, wait)
		missing = slices.DeleteFunc(slices.Clone(missing), (*handleInBatch).reserved)
		if len(missing) == 0 {
			break
		}
		first := slices.MinFunc(missing, func(a, b *handleInBatch) int { return a.errorRank() - b.errorRank() })
		if first.denied() {
			return h.denialError(ctx, first)
		}
		if !h.WaitToRetry(ctx, first.err, since) {
			return &region.BatchLineError{Line: first.refusedLineIndex(), Err: first.err}
		}
	}
	applying, cancel := context.WithTimeout(ctx, h.cfg.OwnerTimeout)
	defer cancel()
	if err := h.deps.Positions.WaitApplied(applying, reservationVector(names)); err != nil {
		return fmt.Errorf("%w: its log does not arrive: %w", ErrOwnerUnavailable, err)
	}
	return nil
}

// denialError returns the error for a batch that claims a taken handle or releases a free one. It first waits briefly
// for the entry that caused the denial, so that the client's next local read agrees with the error.
func (h *Handles) denialError(ctx context.Context, n *handleInBatch) error {
	h.waitAppliedBriefly(ctx, n.Position.Vector())
	result := region.Result{Outcome: region.HandleTaken, Value: n.Holder, Position: n.Position}
	if n.Outcome == Free {
		result.Outcome = region.HandleFree
	}
	return &region.BatchLineError{Line: n.refusedLineIndex(), Err: &region.HandleDeniedError{Name: n.Name, Result: result}}
}

// abortReservations aborts the handle reservations of a batch. That is safe even if the batch may have committed,
// because aborting a reservation that no longer exists has no effect. If an abort fails here, AbortAbandonedReservations repeats it
// later.
func (h *Handles) abortReservations(ctx context.Context, names []*handleInBatch) {
	var writes []region.Write
	for _, n := range names {
		if n.reserved() {
			writes = append(writes, newAbortWrite(n.Name, n.Position))
		}
	}
	h.waitAppliedBriefly(ctx, reservationVector(names))
	h.deps.Writer.DoAll(ctx, writes)
}

// waitReplicated waits until the batch's log entry can survive the loss of a region. It then waits briefly for the
// handles' owners to apply the entry. A timeout of that second wait is harmless: an owner can ask for the outcome.
func (h *Handles) waitReplicated(ctx context.Context, entry region.Position, names []*handleInBatch, peers AckOptions) error {
	if err := h.policy().waitDurable(ctx, entry, peers); err != nil {
		return err
	}
	var owners []string
	for _, n := range names {
		if n.reserved() && !slices.Contains(owners, n.ownerRegion) {
			owners = append(owners, n.ownerRegion)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.CatchUpTimeout)
	defer cancel()
	_ = h.deps.Positions.WaitAppliedBy(ctx, entry.Vector(), owners)
	return nil
}
