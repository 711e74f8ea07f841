package api

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/region"
)

const (
	defaultPageSize       = "100"
	maxRecordsPerResponse = 1000    // maximum number of records in a list page or in POST /read
	maxListBytes          = 1 << 20 // response size at which a list page is cut off
	maxSkippedRowsPerPage = 10_000  // a list page is cut off after skipping this many expired or deleted rows
)

// routesForListing returns, for each data class, the GET route that lists its records.
func routesForListing() (routes []route) {
	for _, class := range region.Classes() {
		routes = append(routes, route{"GET", "/" + class.String(), kindList, func(c *httpCall) error { return c.listRecords(class) }})
	}
	return routes
}

// listRecords responds with one page of the records of the given data class.
func (c *httpCall) listRecords(class region.Class) error {
	_, query, _ := strings.Cut(c.uri, "?")
	r, err := ParseListQuery(class, query)
	if err != nil {
		return err
	}
	r.Now, r.MaxSkippedRows = c.api.Positions.WorldClock(), maxSkippedRowsPerPage
	page, err := c.api.Reader.List(c.ctx, r, maxListBytes)
	if err != nil {
		return err
	}
	c.setResponseVector(page.Vector)
	c.responseBody = c.appendPageOfRecords(append(c.responseBody[:0], '{'), r, page)
	if class.Pinnable() {
		c.responseBody = c.appendPrefixesPinnedElsewhere(c.responseBody, c.api.cfg.Topology().Pins.Overlapping(r.Prefix))
	}
	c.responseBody = append(c.appendVersionVectorForClass(c.responseBody, class), '}')
	c.send(http.StatusOK, contentJSON)
	return nil
}

// ParseListQuery parses the query string of a list request. An empty parameter takes its default.
func ParseListQuery(class region.Class, raw string) (r region.Range, err error) {
	query, err := parseQuery(raw)
	if err = cmp.Or(err, checkListParameters(query)); err != nil {
		return r, err
	}
	descending, err := parseOrder(query.Get("order"))
	if err != nil {
		return r, err
	}
	limit, err := strconv.Atoi(cmp.Or(query.Get("limit"), defaultPageSize))
	if err != nil || limit < 1 || limit > maxRecordsPerResponse {
		return r, problemMalformed.withDetail("Use a ?limit= from 1 to %d, and send a page's next as ?after= for more.", maxRecordsPerResponse)
	}
	r = region.Range{Class: class, Prefix: query.Get("prefix"), After: query.Get("after"), Descending: descending, Limit: limit}
	if class == region.Handle {
		r.Prefix = region.NormalizeHandleName(r.Prefix)
	}
	if text := query.Get("tags"); text != "" {
		n, err := strconv.Atoi(text)
		if r.TagLimit = &n; err != nil || n < 0 || n > maxTagsPerPage || class != region.Tags {
			return r, problemMalformed.withDetail("Use ?tags= only in GET /tags, with the number of tags to show of each set: 0 to %d.", maxTagsPerPage)
		}
	}
	return r, nil
}

func parseOrder(order string) (descending bool, err error) {
	if order = strings.ToLower(order); order != "" && order != "asc" && order != "desc" {
		return false, problemMalformed.withDetail("Use the order asc, the default, or desc.")
	}
	return order == "desc", nil
}

// checkListParameters rejects unknown and repeated parameters. If ?next= were ignored, for example, a client would get
// the first page forever. The cache buster ?_= is allowed.
func checkListParameters(query url.Values) error {
	for name, values := range query {
		switch {
		case !slices.Contains([]string{"prefix", "after", "limit", "order", "tags", "_"}, name):
			return problemMalformed.withDetail("A list has the parameters prefix, after, limit, order and tags, not %.32q.", name)
		case len(values) > 1 || values[0] != "" && !isValidName(values[0]):
			return problemMalformed.withDetail("Send ?%s= once, with up to %d bytes of UTF-8 without control characters.", name, maxNameBytes)
		}
	}
	return nil
}

// appendPageOfRecords appends a page of records as the JSON member "items", followed by the pagination cursor. It omits
// leftover records whose keys are now pinned to another region.
func (c *httpCall) appendPageOfRecords(b []byte, r region.Range, page region.Page) []byte {
	b = append(b, `"items":[`...)
	comma := ""
	pace := pacer{turns: c.api.bulkTurns}
	defer pace.end()
	for i, item := range page.Items {
		pace.step()
		b = growForLines(b, i, len(page.Items))
		if len(b) > maxListBytes {
			page.Next = page.Items[i-1].Key
			break
		}
		if c.api.checkRecordResidency(item.Ref) == nil {
			b = appendJSONString(append(append(b, comma...), `{"key":`...), item.Key)
			if b = c.appendRecordJSON(b, &item); r.TagLimit != nil {
				b = appendSizeAndNext(b, &item)
			}
			b, comma = append(b, '}'), ","
		}
	}
	if b = append(b, ']'); page.Next == "" {
		return b
	}
	return c.appendNextPageCursor(b, r, page.Next)
}

// appendNextPageCursor appends the pagination cursor for a page that ends at key. If that key is pinned to another
// region, it must not be revealed, so the cursor points to the end of the pinned prefix.
func (c *httpCall) appendNextPageCursor(b []byte, r region.Range, key string) []byte {
	prefix, home := c.api.cfg.Topology().Pins.Find(key)
	switch {
	case home == "" || !r.Class.Pinnable():
		return appendJSONString(append(b, `,"next":`...), key)
	case home == c.api.cfg.Region:
	case r.Descending:
		key = prefix
	default:
		key = maxKeyWithPrefix(prefix)
	}
	b = appendJSONString(append(b, `,"next":`...), key)
	return appendJSONString(append(b, `,"next_region":`...), c.api.cfg.Region)
}

// maxKeyWithPrefix returns the greatest valid key with prefix. It pads the prefix to the maximum length with the greatest
// characters that fit.
func maxKeyWithPrefix(prefix string) string {
	room := max(0, maxNameBytes-len(prefix))
	return prefix + strings.Repeat("\U0010ffff", room/4) + [...]string{"", "~", "\u07ff", "\uffff"}[room%4]
}

// appendPrefixesPinnedElsewhere appends the JSON member "pinned", which maps each key prefix that is stored only in another region
// to that region. It appends nothing if there is no such prefix.
func (c *httpCall) appendPrefixesPinnedElsewhere(b []byte, pins region.Pins) []byte {
	var homes []region.Field
	for _, pinned := range slices.Sorted(maps.Keys(pins)) {
		if home := pins[pinned]; home != c.api.cfg.Region {
			homes = append(homes, region.Field{Name: pinned, Value: string(appendJSONString(nil, home))})
		}
	}
	if homes == nil {
		return b
	}
	return appendFields(append(b, `,"pinned":`...), homes)
}
