package api

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// commit performs w, and waits for the acknowledgements that the client asked for.
func (c *call) commit(w region.Write) (region.Result, error) {
	result, err := c.commitLocally(w)
	if err != nil {
		return result, err
	}
	return result, c.waitFor(&result)
}

// commitLocally performs w, and waits for no peer.
func (c *call) commitLocally(w region.Write) (region.Result, error) {
	w.Key, w.Once, w.Awaited = c.key, c.cond.once, c.cond.ack.byPeers()
	w.Expires, w.MustExist = c.cond.expires, c.cond.mustExist
	result, err := c.api.Writer.Do(c.ctx, w)
	if err != nil {
		return result, err
	}
	c.committed(result.Vector, result.Replayed)
	c.tellExpiry(result.Expires)
	return result, nil
}

// waitFor waits until the peers that the client asked for store a write.
func (c *call) waitFor(result *region.Result) error {
	if !c.cond.ack.byPeers() {
		return nil
	}
	entries := crdt.Vector{}
	c.dependsOn(entries, result)
	return c.waitStored(entries)
}

func (c *call) committed(v crdt.Vector, replayed bool) {
	c.at(v)
	if replayed {
		c.req.Response.Header.Set("Idempotency-Replayed", "true")
	}
}

// dependsOn adds to v the entries that peers must store for a result to survive the loss of this
// region: its own or, if the write changed nothing, all that this region has written. What was to
// be removed was removed there, or in a log that its own region has.
func (c *call) dependsOn(v crdt.Vector, r *region.Result) {
	if p := r.Position; p != (region.Position{}) {
		v[p.Origin] = max(v[p.Origin], p.Seq)
		return
	}
	for log, seq := range r.Vector {
		if log.Region == c.api.cfg.Region {
			v[log] = max(v[log], seq)
		}
	}
}

// waitStored waits until the peers that the client asked for store v.
func (c *call) waitStored(v crdt.Vector) error {
	if !c.cond.ack.byPeers() {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.ctx, c.cond.ackWait)
	defer cancel()
	if err := c.api.Positions.WaitStored(ctx, v, c.cond.ack == ackAll); err != nil {
		if c.outdated() {
			return unknown.because("The region's database was replaced by an older copy, which may lack the write: read the key later.")
		}
		who := "no peer has"
		if c.cond.ack == ackAll {
			who = "not every peer has"
		}
		return notConfirmed.because("The write stands here but %s stored it in time: read the key later.", who)
	}
	return nil
}
