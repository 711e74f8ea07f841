package api

import (
	"encoding/json"
	"strconv"

	"github.com/pangea-db/pangea/region"
)

// restoreConflict submits the losing write of a conflict again, so that it replaces the winner.
func (c *httpCall) restoreConflict() error {
	lost, err := c.lookupConflict()
	if err != nil {
		return err
	}
	c.key = lost.Key
	return c.reapplyLostWrite(lost)
}

// reapplyLostWrite submits the losing write of a conflict as a new write. A text is appended to the current one, and a
// counter or set is added to it.
func (c *httpCall) reapplyLostWrite(lost region.Conflict) error {
	if lost.Reason == region.ReasonExpiredTruncated && len(lost.Loser.Value) == len("{}") {
		return problemUnprocessable.withDetail("Write the record again from a backup: this conflict holds none of its tags or fields.")
	}
	switch region.ClassNamed(lost.Class) {
	case region.Profile:
		return c.replaceProfile(string(lost.Loser.Value))
	case region.Prefs:
		return c.changePrefs(fieldsOfLosingWrite(lost))
	case region.Counter:
		return c.restoreCounter(string(lost.Loser.Value))
	case region.Tags:
		return c.restoreTags(lost.Loser.Value)
	case region.Text:
		return c.commitTextAppend(lost.Loser.Value)
	}
	return problemUnprocessable.withDetail("A lost claim of a %s is not made again: send the claim itself.", lost.Class)
}

func (c *httpCall) restoreCounter(value string) error {
	amount, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return problemUnprocessable.withDetail("The value is too large for one increment: read it from GET /conflicts, and add it in parts.")
	}
	if amount == 0 {
		return c.getCounter()
	}
	return c.commitAndRespond(region.Write{Op: region.IncrCounter, Amount: amount}, func(result region.Result) error {
		return c.respondCounterValue(result.Value)
	})
}

// restoreTags adds the tags of a JSON array in one atomic batch. The request's condition is checked before the first.
func (c *httpCall) restoreTags(array []byte) error {
	var tags []string
	if err := json.Unmarshal(array, &tags); err != nil {
		return err
	}
	batch := region.Write{Op: region.AtomicBatch}
	for _, tag := range tags {
		add := region.Write{Op: region.AddTag, Key: c.key, Member: tag, AwaitsReplication: c.options.ack.needsPeers()}
		if err := c.options.applyTo(&add); err != nil {
			return err
		}
		batch.BatchWrites = append(batch.BatchWrites, add)
		if c.options.condition = (condition{}); !c.hasExpired(add.Expires) { // The set keeps the expiry of its first tag.
			c.options.expiry = expiry{}
		}
	}
	c.options.recordOptions = recordOptions{}
	return c.commitAndRespond(batch, func(region.Result) error { return c.wrapReadAfterWriteError(c.getTags()) })
}

// fieldsOfLosingWrite returns the map fields that a write lost in a conflict. That is one field, or all of the write's
// fields if it lost to a deletion of the record.
func fieldsOfLosingWrite(lost region.Conflict) (fields []region.Field) {
	if lost.Field != "" {
		return []region.Field{newPatchField(lost.Field, lost.Loser.Value)}
	}
	for raw, value := range objectMembers(lost.Loser.Value) {
		name, _ := unquoteName(raw)
		fields = append(fields, newPatchField(name, value))
	}
	return fields
}

// lookupConflict returns the conflict whose ID is in the request path.
func (c *httpCall) lookupConflict() (region.Conflict, error) {
	id, err := region.ParseConflictID(c.key)
	if err != nil {
		return region.Conflict{}, problemMalformed.withDetail("Use the id of a conflict of GET /conflicts, such as us-17, not %.40q.", c.key)
	}
	if id.Region != c.api.cfg.Region {
		return region.Conflict{}, problemRecordNotFound.withDetail("Ask %s for its conflicts, this is %s.", id.Region, c.api.cfg.Region)
	}
	found, _, err := c.api.Audit.Conflicts(c.ctx, region.ConflictFilter{}, id.Number+1, 1)
	if err != nil {
		return region.Conflict{}, err
	}
	if len(found) == 0 || found[0].ID != id {
		return region.Conflict{}, problemRecordNotFound.withDetail("Use an id of GET /conflicts of this region; the oldest are dropped, and each region has those of its own writes.")
	}
	return found[0], nil
}
