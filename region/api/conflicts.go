package api

import (
	"cmp"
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
	w, err := c.api.service.RestoringWrite(lost, &c.options.RecordOptions)
	switch {
	case err != nil:
		return err
	case w.Op == region.IncrCounter && w.Amount == 0:
		return c.request.View(c.ctx, func() error { return c.respondRecord(region.Counter) })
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
