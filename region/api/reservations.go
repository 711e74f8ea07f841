package api

import (
	"encoding/json"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/handles"
)

// reserveHandles serves POST /reserve, the prepare phase of the two-phase commit of an atomic batch. The coordinating peer
// uses it to reserve handles (unique names) that this region owns.
func (c *httpCall) reserveHandles() error {
	return servePeerRequest(c, func(request handles.ReserveRequest) (any, error) {
		unfit := func(w handles.ReserveIntent) bool {
			return !contract.IsValidName(w.Name) || !contract.IsValidName(w.Claimant)
		}
		if !contract.IsValidName(string(request.Batch)) || len(request.Intents) > region.MaxBatchWrites || slices.ContainsFunc(request.Intents, unfit) {
			return nil, problemUnprocessable.withDetail("Send a batch and up to %d names with claimants, each 1 to %d bytes of UTF-8 without control characters.", region.MaxBatchWrites, contract.MaxNameBytes)
		}
		return c.api.Handles.Reserve(c.ctx, request, c.request.AckTimeout), nil
	})
}

// claimHandles serves POST /claim, by which a peer sends the handle lines of a plain batch to their owner.
func (c *httpCall) claimHandles() error {
	return servePeerRequest(c, func(claims []handles.Claim) (any, error) {
		invalid := func(w handles.Claim) bool { return !contract.IsValidName(w.Name) || !contract.IsValidName(w.Claimant) }
		if len(claims) > handles.MaxClaims || slices.ContainsFunc(claims, invalid) {
			return nil, problemUnprocessable.withDetail("Send up to %d names with claimants, each 1 to %d bytes of UTF-8 without control characters.", handles.MaxClaims, contract.MaxNameBytes)
		}
		return c.api.Handles.ServeClaims(c.ctx, claims, c.request.HandleAck()), nil
	})
}

// settleReservation serves POST /settle, which resolves an in-doubt two-phase commit that this region coordinated. The caller is a
// region that still has a handle (unique name) reserved for the batch in question.
func (c *httpCall) settleReservation() error {
	return servePeerRequest(c, func(q handles.SettleRequest) (any, error) {
		if err := contract.CheckKey(q.Name); err != nil {
			return nil, err
		}
		return c.api.Handles.SettleReservation(c.ctx, q)
	})
}

// servePeerRequest decodes a peer's JSON request and responds with the result of serve. It relays a request that is addressed
// to a third region.
func servePeerRequest[T any](c *httpCall, serve func(T) (any, error)) error {
	if to := string(c.req.QueryArgs().Peek("to")); to != "" && to != c.api.cfg.Region {
		if c.req.Request.Header.Peek(handles.ForwardOnwardHeader) == nil {
			return problemWrongRegion.withDetail("This is %s, not %.64q: check the addresses in topology.yaml.", c.api.cfg.Region, to)
		}
		reply, err := c.api.Handles.Send(c.ctx, c.forwardedRequest(true), to)
		if err == nil {
			c.relayReply(reply, "Content-Type")
		}
		return err
	}
	var in T
	if err := json.Unmarshal(c.body, &in); err != nil {
		return problemMalformed.withDetail("Only regions use this route. To claim handles or take stock together with other writes, send a batch with ?atomic=true.")
	}
	out, err := serve(in)
	if err != nil {
		return err
	}
	return c.respondJSON(out)
}
