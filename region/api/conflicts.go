package api

import (
	"cmp"
	"encoding/json"
	"math"
	"net/url"
	"strconv"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

// Default and maximum page size (?limit=) of GET /conflicts.
const (
	defaultConflictsPerPage = 100
	maxConflictsPerPage     = 1000
)

// getConflicts lists the writes that lost a conflict, newest first. A client gets the next page by passing the last ID
// as ?before=.
func (c *httpCall) getConflicts(query url.Values) error {
	before, limit, err := c.parseConflictsPage(query)
	filter, filterErr := parseConflictFilter(query)
	if err := cmp.Or(err, filterErr); err != nil {
		return err
	}
	c.setResponseVector(c.request.Vector)
	conflicts, stoppedAt, err := c.api.Audit.Conflicts(c.ctx, filter, before, limit)
	if err != nil {
		return err
	}
	var next *region.ConflictID
	if stoppedAt != 0 {
		next = &region.ConflictID{Region: c.api.cfg.Region, Number: stoppedAt}
	}
	return c.respondJSON(struct {
		Region    string             `json:"region"`
		Vector    string             `json:"version_vector"`
		Conflicts []region.Conflict  `json:"conflicts"`
		Next      *region.ConflictID `json:"next,omitempty"`
	}{c.api.cfg.Region, c.responseVector.headerValue, append([]region.Conflict{}, conflicts...), next})
}

// parseConflictFilter parses ?class=, ?key= and ?prefix=. An empty parameter matches all conflicts.
func parseConflictFilter(query url.Values) (region.ConflictFilter, error) {
	f := region.ConflictFilter{Class: region.ClassNamed(query.Get("class")), Key: query.Get("key"), Prefix: query.Get("prefix")}
	switch {
	case f.Class == 0 && query.Get("class") != "":
		return f, problemMalformed.withDetail("Send ?class= as one of %v.", region.Classes())
	case f.Key != "" && !contract.IsValidName(f.Key), f.Prefix != "" && !contract.IsValidName(f.Prefix):
		return f, problemMalformed.withDetail("Send ?key= and ?prefix= with up to %d bytes of UTF-8 without control characters.", contract.MaxNameBytes)
	case f.Class == region.Handle:
		f.Key, f.Prefix = region.NormalizeHandleName(f.Key), region.NormalizeHandleName(f.Prefix)
	}
	return f, nil
}

func (c *httpCall) parseConflictsPage(query url.Values) (beforeID int64, limit int, err error) {
	beforeID, limit = math.MaxInt64, defaultConflictsPerPage
	if query.Get("limit") != "" {
		if limit, err = strconv.Atoi(query.Get("limit")); err != nil || limit < 1 || limit > maxConflictsPerPage {
			return 0, 0, problemMalformed.withDetail("Use a ?limit= from 1 to %d.", maxConflictsPerPage)
		}
	}
	if query.Has("before") {
		id, err := region.ParseConflictID(query.Get("before"))
		if err != nil || id.Region != c.api.cfg.Region {
			return 0, 0, problemMalformed.withDetail("Use the id of the last conflict of the page before, by the same region, as ?before=: this is %s.", c.api.cfg.Region)
		}
		beforeID = id.Number
	}
	return beforeID, limit, nil
}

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
		return c.commitAndRespond(region.Write{Op: region.PutProfile, Value: string(lost.Loser.Value)})
	case region.Prefs:
		return c.commitAndRespond(region.Write{Op: region.PatchPrefs, Fields: contract.FieldsOfLosingWrite(lost)})
	case region.Counter:
		return c.restoreCounter(string(lost.Loser.Value))
	case region.Tags:
		return c.restoreTags(lost.Loser.Value)
	case region.Text:
		return c.restoreText(lost.Loser.Value)
	}
	return problemUnprocessable.withDetail("A lost claim of a %s is not made again: send the claim itself.", lost.Class)
}

func (c *httpCall) restoreCounter(value string) error {
	amount, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return problemUnprocessable.withDetail("The value is too large for one increment: read it from GET /conflicts, and add it in parts.")
	}
	if amount == 0 {
		return c.request.View(c.ctx, func() error { return c.respondRecord(region.Counter) })
	}
	return c.commitAndRespond(region.Write{Op: region.IncrCounter, Amount: amount})
}

// restoreTags adds the tags of a JSON array in one atomic batch. The request's condition is checked before the first.
func (c *httpCall) restoreTags(array []byte) error {
	var tags []string
	if err := json.Unmarshal(array, &tags); err != nil {
		return err
	}
	batch := region.Write{Op: region.AtomicBatch}
	for _, tag := range tags {
		add := region.Write{Op: region.AddTag, Key: c.key, Member: tag}
		if err := c.options.ApplyTo(&add); err != nil {
			return err
		}
		batch.BatchWrites = append(batch.BatchWrites, add)
		if c.options.Condition = (contract.Condition{}); !add.Expires.Passed(c.api.Positions.WorldClock()) { // The set keeps the expiry of its first tag.
			c.options.Expiry = contract.Expiry{}
		}
	}
	c.options.RecordOptions = contract.RecordOptions{}
	return c.commitAndRespond(batch)
}

// restoreText appends chars, a JSON string, to the text.
func (c *httpCall) restoreText(chars []byte) error {
	if len(chars) > region.MaxTextEditBytes {
		return problemTooLarge.withDetail("The text is too long for one edit: read it from GET /conflicts, and insert it in parts.")
	}
	w := region.Write{Op: region.SpliceText, Text: region.TextArgs{Offset: region.EndOfText}}
	if err := json.Unmarshal(chars, &w.Value); err != nil {
		return err
	}
	return c.commitAndRespond(w)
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
