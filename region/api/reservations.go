package api

import (
	"encoding/json"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/handles"
)

// reserve answers a region that wants handles of this one for a batch.
func (c *call) reserve() error {
	return answerPeer(c, func(wishes handles.Wishes) (any, error) {
		unfit := func(w handles.Wish) bool { return !isText(w.Name) || !isText(w.Claimant) }
		if !isText(string(wishes.For)) || len(wishes.Names) > region.MaxLines || slices.ContainsFunc(wishes.Names, unfit) {
			return nil, impossible.because("Send a batch and up to %d names with claimants, each 1 to %d bytes of UTF-8 without control characters.", region.MaxLines, maxText)
		}
		return c.api.Handles.Reserve(c.ctx, wishes, c.cond.ackWait), nil
	})
}

// settle answers an owner that has met a reservation for a batch of this region.
func (c *call) settle() error {
	return answerPeer(c, func(q handles.Question) (any, error) {
		if err := checkKey(q.Name); err != nil {
			return nil, err
		}
		return c.api.Handles.Settle(c.ctx, q)
	})
}

// answerPeer answers the request of another region, or passes it on if it is for a third one.
func answerPeer[T any](c *call, answer func(T) (any, error)) error {
	if to := string(c.req.QueryArgs().Peek("to")); to != "" && to != c.api.cfg.Region {
		if c.req.Request.Header.Peek(handles.OnwardHeader) == nil {
			return otherRegion.because("This is %s, not %.64q: check the addresses in topology.yaml.", c.api.cfg.Region, to)
		}
		reply, err := c.api.Handles.Send(c.ctx, c.forwarded(true), to)
		if err == nil {
			c.relay(reply, "Content-Type")
		}
		return err
	}
	var in T
	if err := json.Unmarshal(c.raw, &in); err != nil {
		return malformed.because("Only regions use this route. To claim handles or take stock together with other writes, send a batch with ?atomic=true.")
	}
	out, err := answer(in)
	if err != nil {
		return err
	}
	return c.encode(out)
}
