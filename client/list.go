package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// Range selects records of a class. The zero value selects all, in ascending order.
type Range = request.Range

// listPage is one page of the response to a list request.
type listPage struct {
	request.Response
	records []Item
}

// List yields the records of a range in byte order of their keys. It reads one page at a time, each from its own
// snapshot. A record that exists throughout the iteration is yielded exactly once. List continues past pages that are
// empty because they covered only expired or deleted records. An error ends the iteration.
//
// A prefix that is pinned to a region is listed in that region, if the client has an address there. If part of the
// range was omitted because it is pinned to another region, List yields ErrPinned after the last record.
func (s *Session) List(ctx context.Context, class Class, of Range) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		s.ListItems(ctx, class, of, -1)(func(item Item, err error) bool { return yield(item.Record, err) })
	}
}

// ListItems is like List, but yields items. Unless maxTags is negative, each set is cut to that many tags, and has its Size.
func (s *Session) ListItems(ctx context.Context, class Class, of Range, maxTags int) iter.Seq2[Item, error] {
	return func(yield func(Item, error) bool) {
		elsewhere := map[string]string{}
		for rest, region, more := of, "", true; more; {
			p, err := s.fetchPage(ctx, class, rest, maxTags, region)
			if err != nil {
				yield(Item{}, err)
				return
			}
			for _, record := range p.records {
				if record.Version = p.Vector; !yield(record, nil) {
					return
				}
			}
			maps.Copy(elsewhere, p.OmittedPinnedPrefixes)
			rest.After, region, more = p.NextCursor, p.NextPageRegion, p.NextCursor != ""
		}
		if err := omittedPrefixesError(elsewhere); err != nil {
			yield(Item{}, err)
		}
	}
}

func omittedPrefixesError(homes map[string]string) error {
	if len(homes) == 0 {
		return nil
	}
	var pins []string
	for _, prefix := range slices.Sorted(maps.Keys(homes)) {
		pins = append(pins, fmt.Sprintf("%q in %s", prefix, homes[prefix]))
	}
	return fmt.Errorf("%w: the list lacks keys that are pinned to other regions: %s", ErrPinned, strings.Join(pins, ", "))
}

// fetchPage reads one page of a listing from the given region. If region is "", it chooses one that stores the keys.
func (s *Session) fetchPage(ctx context.Context, class Class, of Range, maxTags int, region string) (listPage, error) {
	r, prefix := request.List(string(class), of), []Ref{{class, of.Prefix}}
	if class == ClassTags && maxTags >= 0 {
		r.Path, r.MinFormat = fmt.Sprintf("%s&tags=%d", r.Path, maxTags), format.Conditional
	}
	if r.Region = region; region != "" {
		return s.readPage(ctx, r)
	}
	r.Region = s.client.firstKnownHomeRegion(prefix)
	p, err := s.readPage(ctx, r)
	for pinned, home := range p.OmittedPinnedPrefixes {
		if strings.HasPrefix(of.Prefix, pinned) {
			s.client.pinnedPrefixes.updateFromProblem(&Problem{Prefix: pinned, Home: home}, prefix[0].routingKey())
		}
	}
	if home := s.client.firstKnownHomeRegion(prefix); err == nil && home != r.Region {
		r.Region = home
		return s.readPage(ctx, r)
	}
	return p, err
}

func (s *Session) readPage(ctx context.Context, r request.Request) (p listPage, err error) {
	r.Decode = p.decode
	if p.Response, err = s.do(ctx, r); err != nil || p.records != nil {
		return p, err
	}
	if err := json.Unmarshal(p.Items, &p.records); err != nil {
		return p, fmt.Errorf("read the items of the response: %w", err)
	}
	return p, nil
}

// decode decodes a response and its records in one pass. If it finds no valid records, it leaves them in into.Items.
func (p *listPage) decode(body []byte, into *request.Response) error {
	const maxPageSize = 1000
	page := struct {
		*request.Response
		Records []Item `json:"items"`
	}{into, make([]Item, 0, min(bytes.Count(body, []byte(`{"key":`)), maxPageSize))}
	if err := json.Unmarshal(body, &page); err != nil || len(page.Records) == 0 {
		return json.Unmarshal(body, into)
	}
	p.records = page.Records
	return nil
}
