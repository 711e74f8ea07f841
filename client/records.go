package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/internal/request"
)

// Ref names a record.
type Ref struct {
	Class Class  `json:"class"`
	Key   string `json:"key"`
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
func (s *Session) Read(ctx context.Context, refs ...Ref) ([]Record, error) {
	if len(refs) == 0 {
		return nil, nil
	}
	var lines bytes.Buffer
	for _, ref := range refs {
		if err := errors.Join(checkUTF8(ref.Key), json.NewEncoder(&lines).Encode(ref)); err != nil {
			return nil, err
		}
	}
	r := request.ReadMany(lines.Bytes())
	r.Region = s.client.firstKnownHomeRegion(refs)
	records, err := s.readRecords(ctx, r, refs)
	if home := s.client.firstKnownHomeRegion(refs); err == nil && home != r.Region {
		r.Region = home
		return s.readRecords(ctx, r, refs)
	}
	return records, err
}

// readRecords sends a multi-record read, and returns one record for each of refs. If the response says that a key is
// pinned to another region, it caches that region.
func (s *Session) readRecords(ctx context.Context, r request.Request, refs []Ref) ([]Record, error) {
	response, err := s.do(ctx, r)
	if err != nil {
		return nil, err
	}
	records, lines := make([]Record, len(refs)), json.NewDecoder(bytes.NewReader(response.NDJSONBody))
	for i, ref := range refs {
		var line json.RawMessage
		p := &Problem{}
		err := lines.Decode(&line)
		if err := cmp.Or(err, json.Unmarshal(line, p), json.Unmarshal(line, &records[i])); err != nil {
			return nil, fmt.Errorf("read line %d of the response: %w", i+1, err)
		}
		if records[i].Key = ref.Key; p.Status >= 400 {
			records[i].Err = p
		}
		if errors.Is(p, ErrPinned) {
			s.client.pinnedPrefixes.updateFromProblem(p, ref.routingKey())
		}
	}
	return records, nil
}

// routingKey returns the key by which a region is chosen. It returns "" for a unique name, which any region serves.
func (r Ref) routingKey() string {
	return routingKeyFromPath(request.Read(string(r.Class), r.Key).Path)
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
