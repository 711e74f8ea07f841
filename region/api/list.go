package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/service"
)

// listRecords responds with one page of the records of a data class.
func (c *httpCall) listRecords() error {
	r, err := contract.ParseListQuery(c.route.Class, c.rawQuery())
	if err != nil {
		return err
	}
	page, err := c.request.List(c.ctx, r)
	if err != nil {
		return err
	}
	c.setResponseVector(page.Vector)
	c.responseBody = c.appendPageOfRecords(append(c.responseBody[:0], '{'), r, page)
	if r.Class.Pinnable() {
		c.responseBody = c.appendPrefixesPinnedElsewhere(c.responseBody, c.api.cfg.Topology().Pins.Overlapping(r.Prefix))
	}
	return c.finishJSONResponse(http.StatusOK, r.Class)
}

// appendPageOfRecords appends a page of records as the JSON member "items", followed by the cursor.
func (c *httpCall) appendPageOfRecords(b []byte, r region.Range, page region.Page) []byte {
	b = append(b, `"items":[`...)
	pace := pacer{turns: c.api.bulkTurns}
	defer pace.end()
	for i, item := range page.Items {
		pace.step()
		if b = growForLines(b, i, len(page.Items)); len(b) > service.MaxPageBytes {
			page.Next = page.Items[i-1].Key
			break
		}
		if b = c.appendRecordJSON(appendJSONString(append(b, `{"key":`...), item.Key), &item); r.TagLimit != nil {
			b = appendSizeAndNext(b, &item)
		}
		b = append(b, "},"...)
	}
	return c.endItems(b, page.Next, region.Ref{Class: r.Class, Key: page.Next})
}

// endItems closes an array whose elements each end with a comma, and appends the cursor next, which points to the record
// last. If that is pinned, the cursor may be sent only to this region.
func (c *httpCall) endItems(b []byte, next string, last region.Ref) []byte {
	if b = append(bytes.TrimSuffix(b, []byte{','}), ']'); next != "" {
		b = appendJSONString(append(b, `,"next":`...), next)
	}
	if c.api.cfg.Topology().Pins.IsPinned(last.Class, last.Key) {
		b = appendJSONString(append(b, `,"next_region":`...), c.api.cfg.Region)
	}
	return b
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

// queryIndex serves GET /index/{name}.
func (c *httpCall) queryIndex() error {
	top := c.api.cfg.Topology()
	r, err := contract.ParseIndexRequest(top.IndexDefinitions(), c.key, c.rawQuery())
	if err != nil {
		return err
	}
	count, page, err := c.request.Query(c.ctx, r)
	if building, ok := errors.AsType[*index.BuildingError](err); ok {
		p := problemIndexBuilding.withDetail("Try again later, or in another region: %v.", err)
		p.indexStatus, _ = json.Marshal(building.IndexStatus) // Strings and integers always encode.
		return p
	} else if err != nil {
		return err
	}
	c.setResponseVector(page.Vector)
	b := c.appendIndexResult(append(c.responseBody[:0], '{'), r, count, page)
	if _, home := top.Pins.Find(r.Prefix); home != "" { // A client does not know the prefix, and so cannot derive this.
		b = appendJSONString(append(b, `,"home":`...), home)
	}
	c.responseBody = c.appendPrefixesPinnedElsewhere(b, top.Pins.Overlapping(r.Prefix))
	return c.finishJSONResponse(http.StatusOK, r.Class)
}

// appendIndexResult appends the JSON member "count", or "items" and the cursor.
func (c *httpCall) appendIndexResult(b []byte, r contract.IndexRequest, count int, page region.Page) []byte {
	if r.Counts {
		return fmt.Appendf(b, `"count":%d`, count)
	}
	b = append(b, `"items":[`...)
	for _, item := range page.Items {
		if b = appendJSONString(append(b, `{"key":`...), item.Key); r.Class == region.Tags {
			b = append(appendJSONString(append(b, `,"tag":`...), item.Members[0].Name), "},"...)
		} else {
			b = append(c.appendRecordJSON(b, &item), "},"...)
		}
	}
	return c.endItems(b, page.Next, region.Ref{Class: r.Class, Key: r.CursorKey(page.Next)})
}
