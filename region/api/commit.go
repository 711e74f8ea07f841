package api

import (
	"context"
	"strconv"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// commit commits the write w, and waits until as many peers have stored it as the client's X-Ack header requires.
func (c *httpCall) commit(w region.Write) (region.Result, error) {
	result, err := c.commitLocally(w)
	if err != nil {
		return result, err
	}
	return result, c.waitForAck(&result)
}

// commitLocally commits the write w in this region, without waiting for peers.
func (c *httpCall) commitLocally(w region.Write) (region.Result, error) {
	w.Key, w.Idempotency, w.AwaitsReplication = c.key, c.options.idempotency, c.options.ack.needsPeers()
	if err := c.options.applyTo(&w); err != nil {
		return region.Result{}, err
	}
	result, err := c.api.Writer.Do(c.ctx, w)
	if err == nil || result.Vector != nil { // A failed condition has the vector of the state that it saw.
		c.setCommitHeaders(result.Vector, result.Replayed)
	}
	if err != nil {
		return result, explainMissingRecord(&w, err)
	}
	c.setExpiryHeader(result.Expires)
	return result, nil
}

// waitForAck waits until the peers required by X-Ack have stored a write.
func (c *httpCall) waitForAck(result *region.Result) error {
	if !c.options.ack.needsPeers() {
		return nil
	}
	entries := crdt.Vector{}
	c.addEntriesToReplicate(entries, result)
	return c.waitStoredByPeers(entries)
}

func (c *httpCall) setCommitHeaders(v crdt.Vector, replayed bool) {
	c.setResponseVector(v)
	if replayed {
		c.req.Response.Header.Set("Idempotency-Replayed", "true")
	}
}

// addEntriesToReplicate adds to the vector v the log entries that peers must store before a write is acknowledged.
// Normally that is the write's own entry. A no-op has no entry, but its result may depend on any earlier write. For a
// no-op it therefore adds all of this region's entries; other regions already store their own.
func (c *httpCall) addEntriesToReplicate(v crdt.Vector, r *region.Result) {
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

// waitStoredByPeers waits until the peers required by X-Ack have stored all log entries up to the version vector v.
func (c *httpCall) waitStoredByPeers(v crdt.Vector) error {
	if !c.options.ack.needsPeers() {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.ctx, c.options.ackTimeout)
	defer cancel()
	if err := c.api.Positions.WaitStored(ctx, v, c.options.ack == ackAll); err != nil {
		if c.databaseRolledBack() {
			return problemUnknownOutcome.withDetail("The region's database was rolled back, and may lack the write: read the key later.")
		}
		who := "no peer has"
		if c.options.ack == ackAll {
			who = "not every peer has"
		}
		return problemNotAcknowledged.withDetail("The write took effect here, but %s stored it in time: read the key later.", who)
	}
	return nil
}

// commitAndRespond commits the write w and calls respond with the result. If the client sent "Prefer: return=minimal",
// it responds with 204 instead.
func (c *httpCall) commitAndRespond(w region.Write, respond func(region.Result) error) error {
	result, err := c.commit(w)
	if err != nil {
		return err
	}
	if result.ETag != 0 {
		c.setETagHeader(result.ETag)
	} else if w.Op.Class() == region.Tags {
		c.req.Response.Header.Set("X-Changed", strconv.FormatBool(result.Changed))
	}
	if c.options.preferMinimalResponse {
		return c.respondNoContent()
	}
	return respond(result)
}
