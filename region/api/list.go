package api

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/region"
)

const (
	defaultLimit = "100"
	maxRecords   = 1000    // of a page, and of POST /read
	maxListed    = 1 << 20 // bytes after which a page ends
)

// listRoutes has a list for each class.
func listRoutes() (routes []route) {
	for _, class := range region.Classes() {
		routes = append(routes, route{"GET", "/" + class.String(), readPage, func(c *call) error { return c.list(class) }})
	}
	return routes
}

// list answers with a page of the records of a class.
func (c *call) list(class region.Class) error {
	_, query, _ := strings.Cut(c.uri, "?")
	r, err := ParseRange(class, query)
	if err != nil {
		return err
	}
	page, err := c.api.Reader.List(c.ctx, r, maxListed)
	if err != nil {
		return err
	}
	c.at(page.Vector)
	c.out = c.appendItems(append(c.out[:0], '{'), page)
	if class.Pinnable() {
		c.out = c.appendPinned(c.out, r.Prefix)
	}
	c.out = append(c.appendVersionOf(c.out, class), '}')
	c.send(http.StatusOK, plainJSON)
	return nil
}

// ParseRange reads the query of a list. An empty parameter has its default.
func ParseRange(class region.Class, raw string) (r region.Range, err error) {
	query, err := parseQuery(raw)
	if err != nil {
		return r, err
	}
	for _, name := range []string{"prefix", "after"} {
		if text := query.Get(name); text != "" && !isText(text) || len(query[name]) > 1 {
			return r, malformed.because("Send ?%s= once, with up to %d bytes of UTF-8 without control characters.", name, maxText)
		}
	}
	order := strings.ToLower(cmp.Or(query.Get("order"), "asc"))
	if order != "asc" && order != "desc" {
		return r, malformed.because("Use ?order=asc, the default, or ?order=desc.")
	}
	limit, err := strconv.Atoi(cmp.Or(query.Get("limit"), defaultLimit))
	if err != nil || limit < 1 || limit > maxRecords {
		return r, malformed.because("Use a ?limit= from 1 to %d, and send a page's next as ?after= for more.", maxRecords)
	}
	r = region.Range{Class: class, Prefix: query.Get("prefix"), After: query.Get("after"), Descending: order == "desc", Limit: limit}
	if class == region.Handle {
		r.Prefix = region.Fold(r.Prefix)
	}
	return r, nil
}

// appendItems appends the members items and next. It leaves out rows whose keys were pinned to another region after they
// were written: a read refuses them too.
func (c *call) appendItems(b []byte, page region.Page) []byte {
	b = append(b, `"items":[`...)
	last, comma := "", ""
	for _, item := range page.Items {
		if len(b) > maxListed {
			page.More = true
			break
		}
		if last = item.Key; c.api.refStays(item.Ref) == nil {
			b = appendString(append(append(b, comma...), `{"key":`...), item.Key)
			b, comma = append(c.appendItem(b, &item), '}'), ","
		}
	}
	if b = append(b, ']'); page.More {
		b = appendString(append(b, `,"next":`...), last)
	}
	return b
}

// appendPinned appends the member pinned if keys with the prefix stay in other regions.
func (c *call) appendPinned(b []byte, prefix string) []byte {
	pins := c.api.cfg.Topology().Pins.Overlapping(prefix)
	var homes []region.Field
	for _, pinned := range slices.Sorted(maps.Keys(pins)) {
		if home := pins[pinned]; home != c.api.cfg.Region {
			homes = append(homes, region.Field{Name: pinned, Value: string(appendString(nil, home))})
		}
	}
	if homes == nil {
		return b
	}
	return appendFields(append(b, `,"pinned":`...), homes)
}
