package api

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/region"
)

const (
	maxTagsPerPage = 1000
	maxTestedTags  = 100 // the maximum number of tags whose membership one request tests
)

func (c *httpCall) changeTags(op region.Op) error {
	tag, err := c.parseNameFromBody("tag")
	if err != nil {
		return err
	}
	return c.commitAndRespond(region.Write{Op: op, Member: tag}, func(result region.Result) error {
		if err := c.wrapReadAfterWriteError(c.encodeWholeSet()); err != nil {
			return err
		}
		c.responseBody = strconv.AppendBool(append(c.responseBody, `,"changed":`...), result.Changed)
		return c.finishJSONResponse(http.StatusOK)
	})
}

// getTags responds with the whole set, or with the part that the query selects.
func (c *httpCall) getTags() error {
	encode := (*httpCall).encodeWholeSet // Other parameters are ignored, even if they are malformed.
	if slices.ContainsFunc([]string{"limit", "after", "order", "has"}, c.req.QueryArgs().Has) {
		encode = withParsedQuery((*httpCall).encodeSetPage)
	}
	if err := encode(c); err != nil {
		return err
	}
	return c.finishJSONResponse(http.StatusOK)
}

// encodeWholeSet starts the response body with the key and all tags of the set.
func (c *httpCall) encodeWholeSet() error {
	tags, err := readUnlessExpired(c, region.Tags, func() ([]string, bool, error) {
		tags, err := c.api.Reader.Tags(c.ctx, c.key)
		return tags, len(tags) > 0, err
	})
	c.beginJSONResponse("tags")
	c.responseBody = appendTags(c.responseBody, tags)
	return err
}

// encodeSetPage starts the response body with the key, the tags that query selects, and the size of the set.
func (c *httpCall) encodeSetPage(query url.Values) error {
	q, err := parseTagQuery(query.Get("limit"), query.Get("after"), query.Get("order"), query["has"])
	if err != nil {
		return err
	}
	item, err := c.api.Reader.TagPage(c.ctx, c.key, *q)
	if !item.Exists || c.hasExpired(item.Expires) {
		item = region.Item{}
	}
	c.setExpiryHeader(item.Expires)
	c.beginJSONResponse("tags")
	c.responseBody = appendSizeAndNext(appendTags(c.responseBody, item.MemberNames()), &item)
	return err
}

// appendSizeAndNext appends the JSON members that accompany a part of a set.
func appendSizeAndNext(b []byte, set *region.Item) []byte {
	if b = strconv.AppendInt(append(b, `,"size":`...), int64(set.Size), 10); set.Next == "" {
		return b
	}
	return appendJSONString(append(b, `,"next":`...), set.Next)
}

// parseTagQuery parses the parameters that select a part of a set. An empty limit, after or order takes its default.
func parseTagQuery(limit, after, order string, has []string) (q *region.TagQuery, err error) {
	q = &region.TagQuery{After: after, Has: has}
	if q.Descending, err = parseOrder(order); err != nil {
		return nil, err
	}
	switch q.Limit, err = strconv.Atoi(cmp.Or(limit, defaultPageSize)); {
	case err != nil || q.Limit < 0 || q.Limit > maxTagsPerPage:
		return nil, problemMalformed.withDetail("Ask for 0 to %d tags of a set, and send a page's next as after for more.", maxTagsPerPage)
	case after != "" && !isValidName(after), slices.ContainsFunc(has, func(tag string) bool { return !isValidName(tag) }):
		return nil, problemMalformed.withDetail("Send after and has as tags: 1 to %d bytes of UTF-8 without control characters.", maxNameBytes)
	case has != nil && (after != "" || q.Descending || len(has) > min(q.Limit, maxTestedTags)):
		return nil, problemMalformed.withDetail("Send has with up to %d tags, and without limit, after and order.", maxTestedTags)
	}
	return q, nil
}

// parseLineTagQuery parses the members of a line of POST /read that select a part of a set.
func parseLineTagQuery(class region.Class, line []byte) (*region.TagQuery, error) {
	var in struct {
		Limit        json.Number
		After, Order string
		Has          []string
	}
	if class != region.Tags || json.Unmarshal(line, &in) != nil {
		return nil, problemUnprocessable.withDetail(`Send "limit" as a number, "after" and "order" as strings, and "has" as an array of strings, and only for the class tags.`)
	}
	return parseTagQuery(in.Limit.String(), in.After, in.Order, in.Has)
}
