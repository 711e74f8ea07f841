package handles

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

const (
	// MaxClaims limits the claims in one POST /claim, so that the longest names fit into its body.
	MaxClaims = 1500
	// maxActiveClaims limits the lines of all batches that an owner executes at once. It is half of the writer's queue.
	maxActiveClaims = 2048
	// maxSingleForwards limits the concurrent single requests that replace one POST /claim.
	maxSingleForwards = 128
	// maxIdempotencyKeyBytes is the length of the longest Idempotency-Key that regions accept.
	maxIdempotencyKeyBytes = 256

	claimPath = "/claim"
)

// Claim is a claim or a release of a handle. The body of POST /claim is an array of them.
type Claim struct {
	ReserveIntent
	IdempotencyKey string `json:"idempotency_key,omitempty"`
}

// newClaim returns the Claim for a write. An idempotency key that a header could not carry is replaced by its hash.
func newClaim(w *region.Write) Claim {
	key := w.Idempotency.Key
	if len(key) > maxIdempotencyKeyBytes || strings.HasSuffix(key, " ") {
		key = region.Checksum{}.Next([]byte(key)).String()
	}
	return Claim{ReserveIntent{w.Key, w.Value, w.Op == region.ReleaseHandle}, key}
}

// singleRequest returns the single request that has the same effect as c, without headers.
func (c Claim) singleRequest() ForwardedRequest {
	path := "/handle/" + url.PathEscape(c.Name)
	if c.Release {
		return ForwardedRequest{Method: http.MethodDelete, URI: path + "?claimant=" + url.QueryEscape(c.Claimant)}
	}
	body, _ := json.Marshal(map[string]string{"claimant": c.Claimant}) // strings always encode
	return ForwardedRequest{Method: http.MethodPut, URI: path, Body: body}
}

// write returns the write for c. It is hashed as the single request is, so a retry is recognized in either form.
func (c Claim) write() region.Write {
	w := c.ReserveIntent.write()
	if c.IdempotencyKey != "" {
		r := c.singleRequest()
		hash := region.Checksum{}.Next([]byte(r.Method + " " + r.URI)).Next(r.Body)
		w.Idempotency = region.Idempotency{Key: c.IdempotencyKey, Hash: hash, Flags: w.RequestFlags()}
	}
	return w
}

// ClaimResult is the outcome of a Claim. The response to POST /claim is an array of them, in the order of the request.
// The members type, claimant and region are those of the response to a single request.
type ClaimResult struct {
	ProblemType string          `json:"type,omitempty"`
	Holder      string          `json:"claimant,omitempty"`
	ReservedBy  string          `json:"region,omitempty"`
	Outcome     region.Outcome  `json:"outcome,omitempty"`
	Position    region.Position `json:"at,omitzero"`
	Replayed    bool            `json:"replayed,omitempty"`
}

type claimProblem struct {
	problemType string
	err         error
}

// claimProblems returns the errors that a ClaimResult can carry. The first match applies, in both directions. Any other
// error is an unknown outcome.
func claimProblems() []claimProblem {
	return []claimProblem{
		{"/problems/not-acknowledged", ErrNotAcknowledged},
		{"/problems/unknown-outcome", region.ErrUnknownOutcome},
		{"/problems/busy", region.ErrHandleContended},
		{"/problems/owner-away", ErrOwnerUnavailable},
		{"/problems/owner-away", ErrNotOwner},
		{"/problems/owner-away", region.ErrUnavailable},
		{"/problems/owner-away", region.ErrFenced},
		{"/problems/not-owner", ErrOwnerUnavailable},
		{"/problems/not-caught-up", ErrOwnerUnavailable},
		{"/problems/erased", region.ErrErased},
		{"/problems/idempotency-key-reused", region.ErrIdempotencyKeyReused},
		{"/problems/rejected", region.ErrRejected},
	}
}

func failedClaim(err error) ClaimResult {
	if r, ok := errors.AsType[*region.Reservation](err); ok {
		return ClaimResult{ProblemType: "/problems/reserved", ReservedBy: r.Batch.Region()}
	}
	for _, p := range claimProblems() {
		if errors.Is(err, p.err) {
			return ClaimResult{ProblemType: p.problemType}
		}
	}
	return failedClaim(region.ErrUnknownOutcome)
}

func (r ClaimResult) decode(name string) (region.Result, error) {
	if r.Outcome != 0 {
		return region.Result{Outcome: r.Outcome, Value: r.Holder, Position: r.Position, Replayed: r.Replayed}, nil
	}
	if r.ProblemType == "/problems/reserved" {
		return region.Result{}, &region.Reservation{Name: name, Batch: region.BatchID("@" + r.ReservedBy)}
	}
	for _, p := range claimProblems() {
		if r.ProblemType == p.problemType {
			return region.Result{}, p.err
		}
	}
	return region.Result{}, region.ErrUnknownOutcome
}

// ServeClaims executes claims of different handles that this region owns. They run concurrently, so they share group
// commits and the wait for peers. A claim that cannot begin within half of the time that its sender waits is refused.
func (h *Handles) ServeClaims(ctx context.Context, claims []Claim, peers AckOptions) []ClaimResult {
	admission, cancel := context.WithTimeout(ctx, (peers.Timeout+h.cfg.OwnerTimeout)/2)
	defer cancel()
	results := make([]ClaimResult, len(claims))
	var running sync.WaitGroup
	for i, c := range claims {
		select {
		case h.claimSlots <- struct{}{}:
			running.Go(func() {
				results[i] = h.serveClaim(ctx, c, peers)
				<-h.claimSlots
			})
		case <-admission.Done():
			results[i] = failedClaim(region.ErrHandleContended)
		}
	}
	running.Wait()
	return results
}

func (h *Handles) serveClaim(ctx context.Context, c Claim, peers AckOptions) ClaimResult {
	if name, err := h.StoredSpelling(ctx, c.Name); err != nil || name != c.Name {
		return failedClaim(ErrNotOwner)
	}
	r, err := h.ClaimOrRelease(ctx, c.write(), peers)
	if err != nil {
		return failedClaim(err)
	}
	return ClaimResult{Outcome: r.Outcome, Holder: r.Value, Position: r.Position, Replayed: r.Replayed}
}

// claimAtOwner executes claims that have one owner, and returns a result for each.
func (h *Handles) claimAtOwner(ctx context.Context, claims []Claim, header http.Header, peers AckOptions) (results []ClaimResult) {
	owner := h.Owner(claims[0].Name)
	if owner == h.cfg.Region {
		return h.ServeClaims(ctx, claims, peers)
	}
	if slices.Contains(h.deps.Positions.PeersWithoutFeature(region.ReadsFormat(format.Conditional)), owner) {
		return h.forwardSingly(ctx, claims, header, peers)
	}
	body, _ := json.Marshal(claims) // strings always encode
	reply, err := h.Forward(ctx, ForwardedRequest{Method: http.MethodPost, URI: claimPath + "?to=" + owner, Header: header, Body: body}, claims[0].Name, peers.Timeout)
	switch {
	case err != nil:
	case reply.Status/100 == 4: // nothing was done: the owner has changed, or a region on the way runs an older build
		return h.forwardSingly(ctx, claims, header, peers)
	case reply.Status == http.StatusServiceUnavailable:
		err = ErrOwnerUnavailable
	case json.Unmarshal(reply.Body, &results) != nil || len(results) != len(claims):
		err = region.ErrUnknownOutcome
	default:
		return results
	}
	return slices.Repeat([]ClaimResult{failedClaim(err)}, len(claims))
}

// forwardSingly sends each claim as a single request, which every build understands.
func (h *Handles) forwardSingly(ctx context.Context, claims []Claim, header http.Header, peers AckOptions) []ClaimResult {
	results := make([]ClaimResult, len(claims))
	var running errgroup.Group
	running.SetLimit(maxSingleForwards)
	for i, c := range claims {
		running.Go(func() error {
			results[i] = h.forwardClaim(ctx, c, header.Clone(), peers)
			return nil
		})
	}
	_ = running.Wait()
	return results
}

func (h *Handles) forwardClaim(ctx context.Context, c Claim, header http.Header, peers AckOptions) (r ClaimResult) {
	if ctx.Err() != nil {
		return failedClaim(ErrOwnerUnavailable)
	}
	single := c.singleRequest()
	if single.Header = header; c.IdempotencyKey != "" {
		header.Set("Idempotency-Key", c.IdempotencyKey)
	}
	reply, err := h.Forward(ctx, single, c.Name, peers.Timeout)
	switch {
	case err != nil || json.Unmarshal(reply.Body, &r) != nil:
		return failedClaim(err)
	case reply.Status == http.StatusCreated:
		r.Outcome = region.HandleClaimed
	case reply.Status == http.StatusOK && c.Release:
		r.Outcome = region.Done
	case reply.Status == http.StatusOK:
		r.Outcome = region.HandleAlreadyHeld
	case r.ProblemType == "/problems/taken":
		r.Outcome = region.HandleTaken
	case r.ProblemType == "/problems/absent":
		r.Outcome = region.HandleFree
	}
	entry, _ := crdt.ParseVector(reply.Header.Get(PositionHeader)) // empty if the result depends on no entry
	for origin, seq := range entry {
		r.Position = region.Position{Origin: origin, Seq: seq}
	}
	r.Replayed = reply.Header.Get("Idempotency-Replayed") != ""
	return r
}
