package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// IndexReader queries secondary indexes. Until an index is complete, the error is an *index.BuildingError.
type IndexReader interface {
	QueryIndex(ctx context.Context, scan index.Scan, maxBytes int) (region.Page, error)
	CountIndex(ctx context.Context, scan index.Scan) (int, region.Page, error)
}

// IndexRequest is a valid query of an index.
type IndexRequest struct {
	index.Scan
	Query  index.Query
	counts bool
}

// ParseIndexRequest parses the query string of GET /index/{name}. An empty parameter other than eq takes its default.
func ParseIndexRequest(indexes []index.Definition, name, raw string) (IndexRequest, error) {
	var names []string
	for _, d := range indexes {
		if names = append(names, d.Name); d.Name == name {
			r, err := parseIndexParameters(raw)
			if err != nil {
				return r, indexQueryProblem(d.QueryError(err))
			}
			return r.plan(d)
		}
	}
	return IndexRequest{}, problemNoIndex.withDetail("Declare the index %.64q in topology.yaml, or use one that this region has: [%s].", name, strings.Join(names, ", "))
}

func parseIndexParameters(raw string) (r IndexRequest, err error) {
	query, err := url.ParseQuery(raw)
	if err != nil {
		return r, fmt.Errorf("it is not percent-encoded: %w", err)
	}
	for name, values := range query {
		switch value := values[0]; {
		case !slices.Contains([]string{"eq", "from", "to", "order", "limit", "after", "count", "_"}, name):
			return r, fmt.Errorf("the parameters are eq, from, to, order, limit, after and count, not %.32q", name)
		case len(values) > 1 && name != "eq":
			return r, fmt.Errorf("%s may be given only once", name)
		case name == "from" && value != "":
			r.Query.From = &value
		case name == "to" && value != "":
			r.Query.To = &value
		}
	}
	r.Query.Equal, r.Query.After = query["eq"], query.Get("after")
	if r.Query.Descending, err = parseOrder(query.Get("order")); err != nil {
		return r, errors.New("order must be asc or desc")
	}
	if r.counts, err = strconv.ParseBool(cmp.Or(query.Get("count"), "false")); err != nil {
		return r, errors.New("count must be true or false")
	}
	if r.Limit, err = strconv.Atoi(cmp.Or(query.Get("limit"), defaultPageSize)); err != nil || r.Limit < 1 || r.Limit > maxRecordsPerResponse {
		return r, fmt.Errorf("limit must be 1 to %d", maxRecordsPerResponse)
	}
	return r, nil
}

// plan returns r with the range that r.Query selects in d.
func (r IndexRequest) plan(d index.Definition) (IndexRequest, error) {
	scan, err := d.Plan(r.Query)
	if err != nil {
		return r, indexQueryProblem(err)
	}
	scan.Limit, scan.Now, scan.MaxSkipped, scan.Pins, scan.Region = r.Limit, r.Now, maxSkippedRowsPerPage, r.Pins, r.Region
	r.Scan = scan
	return r, nil
}

func indexQueryProblem(err error) *problem {
	return problemMalformed.withDetail("Correct the query: %v.", err)
}

// queryIndex serves GET /index/{name}.
func (c *httpCall) queryIndex() error {
	top := c.api.cfg.Topology()
	_, query, _ := strings.Cut(c.uri, "?")
	r, err := ParseIndexRequest(top.IndexDefinitions(), c.key, query)
	if err != nil {
		return err
	}
	r.Now, r.Pins, r.Region = c.api.Positions.WorldClock(), top.Pins.Overlapping(r.Prefix), c.api.cfg.Region
	b, page, err := c.appendIndexResult(append(c.responseBody[:0], '{'), r)
	if building, ok := errors.AsType[*index.BuildingError](err); ok {
		p := problemIndexBuilding.withDetail("Try again later, or in another region: %v.", err)
		p.indexStatus, _ = json.Marshal(building.IndexStatus) // Strings and integers always encode.
		return p
	} else if err != nil {
		return err
	}
	c.setResponseVector(page.Vector)
	if _, home := top.Pins.Find(r.Prefix); home != "" { // A client does not know the prefix, and so cannot derive this.
		b = appendJSONString(append(b, `,"home":`...), home)
	}
	c.responseBody = append(c.appendVersionVector(c.appendPrefixesPinnedElsewhere(b, r.Pins)), '}')
	c.send(http.StatusOK, contentJSON)
	return nil
}

// appendIndexResult runs the query, and appends the JSON member "count", or "items" and the cursor.
func (c *httpCall) appendIndexResult(b []byte, r IndexRequest) ([]byte, region.Page, error) {
	if r.counts {
		count, page, err := c.api.Indexes.CountIndex(c.ctx, r.Scan)
		if errors.Is(err, index.ErrTooManyToCount) {
			err = indexQueryProblem(r.QueryError(err))
		}
		return fmt.Appendf(b, `"count":%d`, count), page, err
	}
	page, err := c.readIndexPage(r)
	b = append(b, `"items":[`...)
	for i, item := range page.Items {
		if i > 0 {
			b = append(b, ',')
		}
		if b = appendJSONString(append(b, `{"key":`...), item.Key); r.Class == region.Tags {
			b = append(appendJSONString(append(b, `,"tag":`...), item.Members[0].Name), '}')
		} else {
			b = append(c.appendRecordJSON(b, &item), '}')
		}
	}
	if b = append(b, ']'); page.Next != "" {
		b = appendJSONString(append(b, `,"next":`...), page.Next)
	}
	if c.api.cfg.Topology().Pins.IsPinned(r.Class, r.CursorKey(page.Next)) {
		b = appendJSONString(append(b, `,"next_region":`...), c.api.cfg.Region)
	}
	return b, page, err
}

// readIndexPage reads a page that does not end at a leftover record whose key is now pinned to another region, because
// the cursor would reveal its key and values. Such a page is empty, and is skipped, until the request times out.
func (c *httpCall) readIndexPage(r IndexRequest) (region.Page, error) {
	for {
		page, err := c.api.Indexes.QueryIndex(c.ctx, r.Scan, maxListBytes)
		if err != nil || page.Next == "" || len(page.Items) > 0 || c.api.checkKeyResidency(r.CursorKey(page.Next)) == nil {
			return page, err
		}
		r.Query.After = page.Next
		r, _ = r.plan(r.Definition) // The cursor of a page is valid.
	}
}
