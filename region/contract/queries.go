package contract

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// ParseQuery decodes a query string.
func ParseQuery(raw string) (url.Values, error) {
	query, err := url.ParseQuery(raw)
	if err != nil {
		return nil, Malformed.WithDetail("Percent-encode the query: %v.", err)
	}
	return query, nil
}

// ParseListQuery parses the query string of a list request. An empty parameter takes its default.
func ParseListQuery(class region.Class, raw string) (r region.Range, err error) {
	query, err := ParseQuery(raw)
	if err = cmp.Or(err, checkListParameters(query)); err != nil {
		return r, err
	}
	descending, err := parseOrder(query.Get("order"))
	if err != nil {
		return r, err
	}
	limit, err := strconv.Atoi(cmp.Or(query.Get("limit"), defaultPageSize))
	if err != nil || limit < 1 || limit > MaxRecordsPerResponse {
		return r, Malformed.WithDetail("Use a ?limit= from 1 to %d, and send a page's next as ?after= for more.", MaxRecordsPerResponse)
	}
	r = region.Range{Class: class, Prefix: query.Get("prefix"), After: query.Get("after"), Descending: descending, Limit: limit}
	if class == region.Handle {
		r.Prefix = region.NormalizeHandleName(r.Prefix)
	}
	if text := query.Get("tags"); text != "" {
		n, err := strconv.Atoi(text)
		if r.TagLimit = &n; err != nil || n < 0 || n > maxTagsPerPage || class != region.Tags {
			return r, Malformed.WithDetail("Use ?tags= only in GET /tags, with the number of tags to show of each set: 0 to %d.", maxTagsPerPage)
		}
	}
	return r, nil
}

func parseOrder(order string) (descending bool, err error) {
	if order = strings.ToLower(order); order != "" && order != "asc" && order != "desc" {
		return false, Malformed.WithDetail("Use the order asc, the default, or desc.")
	}
	return order == "desc", nil
}

// checkListParameters rejects unknown and repeated parameters. If ?next= were ignored, for example, a client would get
// the first page forever. The cache buster ?_= is allowed.
func checkListParameters(query url.Values) error {
	for name, values := range query {
		switch {
		case !slices.Contains(listParameters, name) && name != "tags" && name != "_":
			return Malformed.WithDetail("A list has the parameters prefix, after, limit, order and tags, not %.32q.", name)
		case len(values) > 1 || values[0] != "" && !IsValidName(values[0]):
			return Malformed.WithDetail("Send ?%s= once, with up to %d bytes of UTF-8 without control characters.", name, MaxNameBytes)
		}
	}
	return nil
}

// ParseTagQuery parses the parameters that select a part of a set. An empty limit, after or order takes its default.
func ParseTagQuery(limit, after, order string, has []string) (q *region.TagQuery, err error) {
	q = &region.TagQuery{After: after, Has: has}
	if q.Descending, err = parseOrder(order); err != nil {
		return nil, err
	}
	switch q.Limit, err = strconv.Atoi(cmp.Or(limit, defaultPageSize)); {
	case err != nil || q.Limit < 0 || q.Limit > maxTagsPerPage:
		return nil, Malformed.WithDetail("Ask for 0 to %d tags of a set, and send a page's next as after for more.", maxTagsPerPage)
	case after != "" && !IsValidName(after), slices.ContainsFunc(has, func(tag string) bool { return !IsValidName(tag) }):
		return nil, Malformed.WithDetail("Send after and has as tags: 1 to %d bytes of UTF-8 without control characters.", MaxNameBytes)
	case has != nil && (after != "" || q.Descending || len(has) > min(q.Limit, maxTestedTags)):
		return nil, Malformed.WithDetail("Send has with up to %d tags, and without limit, after and order.", maxTestedTags)
	}
	return q, nil
}

// maxWatchedPrefixes limits the key prefixes of one change feed request.
const maxWatchedPrefixes = 100

// ParseChangesQuery returns the key prefixes and the resume position in the query of GET /changes. The default prefix
// is "". The parameter lastEventId overrides "after", because EventSource polyfills append it when they reconnect.
func ParseChangesQuery(raw string) (prefixes []string, after string, err error) {
	query, err := ParseQuery(raw)
	if err != nil {
		return nil, "", err
	}
	for name := range query {
		if !slices.Contains(feedParameters, name) && name != "_" {
			return nil, "", Malformed.WithDetail("The feed has the parameters prefix, after, lastEventId and ticket, not %.32q.", name)
		}
	}
	prefixes = query["prefix"]
	switch {
	case len(query["after"]) > 1 || len(query["lastEventId"]) > 1:
		return nil, "", Malformed.WithDetail("Send ?after= and ?lastEventId= at most once each.")
	case len(prefixes) > maxWatchedPrefixes || slices.ContainsFunc(prefixes, func(p string) bool { return p != "" && !IsValidName(p) }):
		return nil, "", Malformed.WithDetail("Send up to %d prefixes, each of up to %d bytes of UTF-8 without control characters.", maxWatchedPrefixes, MaxNameBytes)
	case len(prefixes) == 0:
		prefixes = []string{""}
	}
	return prefixes, cmp.Or(query.Get("lastEventId"), query.Get("after")), nil
}

// IndexRequest is a valid query of an index.
type IndexRequest struct {
	index.Scan
	Query  index.Query
	Counts bool // whether the client asks only for the number of matches
}

// ParseIndexRequest parses the query string of GET /index/{name}. An empty parameter other than eq takes its default.
func ParseIndexRequest(indexes []index.Definition, name, raw string) (IndexRequest, error) {
	var names []string
	for _, d := range indexes {
		if names = append(names, d.Name); d.Name == name {
			r, err := parseIndexParameters(raw)
			if err != nil {
				return r, InvalidIndexQuery(d.QueryError(err))
			}
			limit := r.Limit
			if r.Scan, err = d.Plan(r.Query); err != nil {
				return r, InvalidIndexQuery(err)
			}
			r.Limit = limit
			return r, nil
		}
	}
	return IndexRequest{}, NoIndex.WithDetail("Declare the index %.64q in topology.yaml, or use one that this region has: [%s].", name, strings.Join(names, ", "))
}

func parseIndexParameters(raw string) (r IndexRequest, err error) {
	query, err := url.ParseQuery(raw)
	if err != nil {
		return r, fmt.Errorf("it is not percent-encoded: %w", err)
	}
	for name, values := range query {
		switch value := values[0]; {
		case !slices.Contains(indexParameters, name) && name != "_":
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
	if r.Counts, err = strconv.ParseBool(cmp.Or(query.Get("count"), "false")); err != nil {
		return r, errors.New("count must be true or false")
	}
	if r.Limit, err = strconv.Atoi(cmp.Or(query.Get("limit"), defaultPageSize)); err != nil || r.Limit < 1 || r.Limit > MaxRecordsPerResponse {
		return r, fmt.Errorf("limit must be 1 to %d", MaxRecordsPerResponse)
	}
	return r, nil
}

// InvalidIndexQuery returns the refusal of a query that its index cannot answer.
func InvalidIndexQuery(err error) error {
	return Malformed.WithDetail("Correct the query: %v.", err)
}
