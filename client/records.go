package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// Ref names a record.
type Ref struct {
	Class Class  `json:"class"`
	Key   string `json:"key"`
}

// Item is a Record with its entity tag or, for a part of a set, the set's size.
type Item struct {
	Record
	ETag string `json:"etag,omitempty"` // identifies the version of a profile or prefs, for IfMatch; empty from an older build
	Size int64  `json:"size,omitempty"` // the number of tags in the whole set, if only a part was requested
	Next string `json:"next,omitempty"` // TagQuery.After for the next page; empty on the last page
}

// TagQuery selects a part of a set: a page, or the tags in Has. The zero value selects only the size.
type TagQuery struct {
	Limit      int    // the number of tags in the page, at most 1,000
	After      string // the page begins after this tag, in the direction of the page
	Descending bool
	Has        []string // up to 100 tags, of which those in the set are returned; it overrides the other fields
}

// readLine returns the line of a multi-record read that applies q to the set with the given key.
func (q TagQuery) readLine(key string) map[string]any {
	if len(q.Has) > 0 {
		return map[string]any{"class": ClassTags, "key": key, "has": q.Has}
	}
	line := map[string]any{"class": ClassTags, "key": key, "limit": q.Limit, "after": q.After}
	if q.Descending {
		line["order"] = "desc"
	}
	return line
}

// QueryTags reads a part of a set, and its size. The cost does not grow with the set.
func (s *Session) QueryTags(ctx context.Context, key string, q TagQuery) (Item, error) {
	items, err := s.ReadItems(ctx, map[string]TagQuery{key: q}, Ref{ClassTags, key})
	if err != nil {
		return Item{}, err
	}
	return items[0], items[0].Err
}

// Decode returns r.Err if that is set, and otherwise unmarshals r.Value into the value that into points to.
func (r Record) Decode(into any) error {
	if r.Err != nil {
		return r.Err
	}
	return json.Unmarshal(r.Value, into)
}

// Read reads up to 1,000 records of any classes from one snapshot, and returns them in the order of refs. If some
// records are pinned to another region, and the client has an address there, all records are read in that region.
func (s *Session) Read(ctx context.Context, refs ...Ref) (records []Record, err error) {
	items, err := s.ReadItems(ctx, nil, refs...)
	for _, item := range items {
		records = append(records, item.Record)
	}
	return records, err
}

// ReadItems is like Read, but returns items. Of a set whose key is in queries, it reads only what that query selects.
func (s *Session) ReadItems(ctx context.Context, queries map[string]TagQuery, refs ...Ref) ([]Item, error) {
	if len(refs) == 0 {
		return nil, nil
	}
	r := request.ReadMany(nil)
	var body bytes.Buffer
	lines := json.NewEncoder(&body)
	for i, ref := range refs {
		var line any = &refs[i]
		q, ok := queries[ref.Key]
		if ok && ref.Class == ClassTags {
			line, r.MinFormat = q.readLine(ref.Key), format.Conditional
		}
		if err := cmp.Or(lines.Encode(line), checkUTF8(ref.Key, q.After), checkUTF8(q.Has...)); err != nil {
			return nil, err
		}
	}
	r.Body, r.Region = body.Bytes(), s.client.firstKnownHomeRegion(refs)
	records, err := s.readRecords(ctx, r, refs)
	if home := s.client.firstKnownHomeRegion(refs); err == nil && home != r.Region {
		r.Region = home
		return s.readRecords(ctx, r, refs)
	}
	return records, err
}

// readRecords sends a multi-record read, and returns one record for each of refs. If the response says that a key is
// pinned to another region, it caches that region.
func (s *Session) readRecords(ctx context.Context, r request.Request, refs []Ref) ([]Item, error) {
	response, err := s.do(ctx, r)
	if err != nil {
		return nil, err
	}
	records, lines := make([]Item, len(refs)), itemDecoder{unread: response.NDJSONBody}
	for i, ref := range refs {
		if err := lines.decode(&records[i], ref.Key); err != nil {
			return nil, fmt.Errorf("read line %d of the response: %w", i+1, err)
		}
		records[i].Key = ref.Key
		if p, ok := errors.AsType[*Problem](records[i].Err); ok && p.Is(ErrPinned) {
			s.client.pinnedPrefixes.updateFromProblem(p, ref.routingKey())
		}
	}
	return records, nil
}

// itemDecoder decodes the lines of the response to a multi-record read. The lines of absent records differ only in their
// keys, so it decodes only the first of them.
type itemDecoder struct {
	unread              []byte
	refused             *Item   // the most recent item with an error
	problem             Problem // its error
	beforeKey, afterKey []byte  // the rest of its line
}

// decode decodes the next line, which concerns key, into item.
func (d *itemDecoder) decode(item *Item, key string) error {
	var line []byte
	if line, d.unread, _ = bytes.Cut(bytes.TrimSpace(d.unread), []byte{'\n'}); len(line) == 0 {
		return io.EOF
	}
	if bytes.HasPrefix(line, []byte(`{"status":200,`)) {
		return json.Unmarshal(line, item)
	}
	before, after, _ := bytes.Cut(line, []byte(`,"key":"`+key+`"`))
	if d.refused != nil && bytes.Equal(before, d.beforeKey) && bytes.Equal(after, d.afterKey) {
		*item = *d.refused
		item.Err = new(d.problem)
		return nil
	}
	p := &Problem{}
	if err := cmp.Or(json.Unmarshal(line, p), json.Unmarshal(line, item)); err != nil || p.Status < 400 {
		return err
	}
	item.Err = p
	d.refused, d.problem, d.beforeKey, d.afterKey = item, *p, before, after
	return nil
}

// routingKey returns the key by which a region is chosen. It returns "" for a unique name, which any region serves.
func (r Ref) routingKey() string {
	if r.Class == ClassHandle {
		return ""
	}
	return r.Key
}

// firstKnownHomeRegion returns the first region to which one of the records is known to be pinned. It skips regions in
// which the client has no address, and returns "" if it finds none.
func (c *Client) firstKnownHomeRegion(refs []Ref) string {
	tried := map[string]bool{"": true}
	for _, ref := range refs {
		home := c.pinnedPrefixes.homeRegionOf(ref.routingKey())
		if !tried[home] && c.hasEndpointIn(home) {
			return home
		}
		tried[home] = true
	}
	return ""
}
