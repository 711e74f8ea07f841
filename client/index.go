package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"math"
	"net/url"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/request"
)

// IndexQuery selects records of a secondary index. The zero value selects all, in ascending order. Values must encode
// to JSON as strings, numbers or booleans.
type IndexQuery struct {
	Equal      []any // the values of the leading fields
	From, To   any   // the inclusive lower and exclusive upper bound of the next field; nil or "" means none
	Descending bool
	Limit      int // the number of items after which Query ends; 0 means all
	PageSize   int // items that one request reads, at most 1,000; 0 means 100
}

// IndexItem is a record that an index has found. In an index of tags, it has only Key, Tag and Version.
type IndexItem struct {
	Item
	Tag string `json:"tag,omitempty"`
}

// Query yields the records that q selects, in the order of the index. A record whose indexed values do not change is
// yielded exactly once. Pages, pinned prefixes and errors are treated as in List.
func (s *Session) Query(ctx context.Context, index string, q IndexQuery) iter.Seq2[IndexItem, error] {
	return func(yield func(IndexItem, error) bool) {
		var page request.Response
		elsewhere := map[string]string{}
		for left, more := cmp.Or(q.Limit, math.MaxInt), true; more; more = page.NextCursor != "" && left > 0 {
			var items []IndexItem
			var err error
			paging := url.Values{"after": {page.NextCursor}, "limit": {strconv.Itoa(min(left, cmp.Or(q.PageSize, 100)))}}
			page, err = s.readIndex(ctx, index, q, paging, cmp.Or(page.NextPageRegion, page.HomeRegion))
			if err = cmp.Or(err, json.Unmarshal(page.Items, &items)); err != nil {
				yield(IndexItem{}, err)
				return
			}
			for _, item := range items {
				if item.Version = page.Vector; !yield(item, nil) {
					return
				}
			}
			left -= len(items)
			maps.Copy(elsewhere, page.OmittedPinnedPrefixes)
		}
		if err := omittedPrefixesError(elsewhere); err != nil {
			yield(IndexItem{}, err)
		}
	}
}

// Count returns the number of items that q selects, regardless of q.Limit. If some keys are pinned to other regions, it
// returns the number of the rest, and ErrPinned.
func (s *Session) Count(ctx context.Context, index string, q IndexQuery) (int, error) {
	response, err := s.readIndex(ctx, index, q, url.Values{"count": {"true"}}, "")
	return response.Count, cmp.Or(err, omittedPrefixesError(response.OmittedPinnedPrefixes))
}

// readIndex adds q to parameters, and sends them to region. If region is "", it chooses one that stores the keys.
func (s *Session) readIndex(ctx context.Context, index string, q IndexQuery, parameters url.Values, region string) (request.Response, error) {
	for name, values := range map[string][]any{"eq": q.Equal, "from": {cmp.Or(q.From, "")}, "to": {cmp.Or(q.To, "")}} {
		for _, value := range values {
			encoded, _ := json.Marshal(value)
			text := string(encoded)
			if strings.IndexAny(text, `"-0123456789tf`) != 0 {
				return request.Response{}, fmt.Errorf("an index is queried by strings, numbers and booleans, not by %v", value)
			}
			_ = json.Unmarshal(encoded, &text) // This unquotes a string, and leaves a number or boolean as it is.
			parameters.Add(name, text)
		}
	}
	if q.Descending {
		parameters.Set("order", "desc")
	}
	r := request.Read("index", index)
	r.Path, r.Region = r.Path+"?"+parameters.Encode(), region
	response, err := s.do(ctx, r)
	if r.Region = response.HomeRegion; region == "" && r.Region != "" && r.Region != response.Region && s.client.hasEndpointIn(r.Region) {
		return s.do(ctx, r)
	}
	return response, err
}
