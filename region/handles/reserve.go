package handles

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/region"
)

// ReserveRequest is the body of POST /reserve. It lists the handles that a batch needs from one owner.
type ReserveRequest struct {
	Batch   region.BatchID  `json:"for"`
	Intents []ReserveIntent `json:"names"`
}

// ReserveIntent describes the first operation, a claim or a release, that an atomic batch performs on one handle. The owner
// reserves the handle only if that operation would succeed.
type ReserveIntent struct {
	Name     string `json:"name"`
	Claimant string `json:"claimant"`
	Release  bool   `json:"release,omitempty"`
}

func (i ReserveIntent) write() region.Write {
	if i.Release {
		return region.Write{Op: region.ReleaseHandle, Key: i.Name, Value: i.Claimant}
	}
	return region.Write{Op: region.ClaimHandle, Key: i.Name, Value: i.Claimant}
}

// ReserveResponse is the response to POST /reserve. It has one ReserveResult for each requested handle, in the same
// order.
type ReserveResponse struct {
	Results []ReserveResult `json:"names"`
}

// ReserveResult is the owning region's response to a request to reserve one handle.
type ReserveResult struct {
	Outcome  ReserveOutcome  `json:"outcome"`
	Position region.Position `json:"at,omitzero"`      // the log entry that the result depends on
	Holder   string          `json:"holder,omitempty"` // who holds the handle if it is taken, or the ID of the other batch that has reserved it
}

// ReserveOutcome says whether an owner has reserved a handle, or why it has not.
type ReserveOutcome string

const (
	Reserved             ReserveOutcome = "reserved" // the handle is reserved, and the reservation is as durable as a claim
	Taken                ReserveOutcome = "taken"
	Free                 ReserveOutcome = "free"    // the handle has no claimant, so it cannot be released
	ReservedByOtherBatch ReserveOutcome = "blocked" // the handle is reserved for another batch, whose coordinator is unreachable
	Erased               ReserveOutcome = "erased"  // a data erasure in progress covers the handle's name or its claimant
	Unavailable          ReserveOutcome = "away"    // the region cannot act as the handle's owner now; any reservation that it wrote must not be used
)

// reserveAtOwners sends reservation requests to all owners in parallel, and records each handle's result in names.
func (h *Handles) reserveAtOwners(ctx context.Context, id region.BatchID, names []*handleInBatch, wait time.Duration) {
	policy, owned := h.policy(), map[string][]*handleInBatch{}
	for _, n := range names {
		n.ownerRegion = policy.owner(n.Name)
		owned[n.ownerRegion] = append(owned[n.ownerRegion], n)
	}
	var asking sync.WaitGroup
	for owner, names := range owned {
		asking.Go(func() {
			request := ReserveRequest{Batch: id}
			for _, n := range names {
				request.Intents = append(request.Intents, n.ReserveIntent)
			}
			response, err := h.reserveAtOwner(ctx, owner, request, wait)
			for i, n := range names {
				if n.err = err; err == nil {
					n.setResult(response.Results[i])
				}
			}
		})
	}
	asking.Wait()
}

func (n *handleInBatch) setResult(a ReserveResult) {
	switch n.ReserveResult = a; a.Outcome {
	case Reserved, Taken, Free:
	case Erased:
		n.err = region.ErrErased
	case ReservedByOtherBatch:
		n.err = &region.Reservation{Name: n.Name, Batch: region.BatchID(a.Holder), ReservedAt: a.Position}
	default:
		n.err = fmt.Errorf("%w: %s cannot act as the owner of %q now", ErrOwnerUnavailable, n.ownerRegion, n.Name)
	}
}

// reserveAtOwner asks one owning region to reserve handles. An unknown outcome is harmless, because a reservation does
// not change who holds a handle.
func (h *Handles) reserveAtOwner(ctx context.Context, owner string, request ReserveRequest, wait time.Duration) (response ReserveResponse, err error) {
	if why := h.policy().whyOwnerUnknown(); why != "" {
		return response, &UnavailableError{why}
	}
	if owner == h.cfg.Region {
		return h.Reserve(ctx, request, wait), nil
	}
	ctx, cancel := h.ownerRequestContext(ctx, request.Intents[0].Name, owner, wait)
	defer cancel()
	if err := h.CallRegion(ctx, owner, "/reserve", wait, request, &response); err != nil {
		return response, fmt.Errorf("%w: ask %s: %w", ErrOwnerUnavailable, owner, err)
	}
	if len(response.Results) != len(request.Intents) {
		return response, fmt.Errorf("%w: ask %s: %d results for %d handles", ErrOwnerUnavailable, owner, len(response.Results), len(request.Intents))
	}
	return response, nil
}

// maxConcurrentReserves limits how many handles of one batch are reserved concurrently.
const maxConcurrentReserves = 512

// Reserve reserves handles that this region owns, in the prepare phase of a two-phase commit. It reports a handle as
// Reserved only once the reservation is replicated, so that the reservation survives a failover. wait is the timeout
// for the replication.
func (h *Handles) Reserve(ctx context.Context, request ReserveRequest, wait time.Duration) ReserveResponse {
	response := ReserveResponse{Results: make([]ReserveResult, len(request.Intents))}
	var all errgroup.Group
	all.SetLimit(maxConcurrentReserves)
	for i, intent := range request.Intents {
		all.Go(func() error {
			response.Results[i] = h.reserve(ctx, request.Batch, intent, wait)
			return nil
		})
	}
	_ = all.Wait()
	return response
}

func (h *Handles) reserve(ctx context.Context, id region.BatchID, intent ReserveIntent, wait time.Duration) ReserveResult {
	// Refuse a batch whose coordinating region is not in topology.yaml, because this region could never ask it whether
	// the batch has committed.
	_, unknown := h.cfg.Topology().Region(id.Region())
	if row, err := h.StoredSpelling(ctx, intent.Name); err != nil || row != intent.Name || unknown != nil {
		return ReserveResult{Outcome: Unavailable}
	}
	w := intent.write()
	w.Handle.ReserveFor = id
	result, err := h.ClaimOrRelease(ctx, w, AckOptions{Timeout: wait})
	other, blocked := errors.AsType[*region.Reservation](err)
	switch {
	case blocked:
		return ReserveResult{Outcome: ReservedByOtherBatch, Position: other.ReservedAt, Holder: string(other.Batch)}
	case errors.Is(err, region.ErrErased):
		return ReserveResult{Outcome: Erased}
	case err != nil:
		return ReserveResult{Outcome: Unavailable}
	case result.Outcome == region.HandleTaken:
		return ReserveResult{Outcome: Taken, Position: result.Position, Holder: result.Value}
	case result.Outcome == region.HandleFree:
		return ReserveResult{Outcome: Free, Position: result.Position}
	}
	return ReserveResult{Outcome: Reserved, Position: result.Position}
}
