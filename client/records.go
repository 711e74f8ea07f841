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

// Decode stores r.Value in a value, as encoding/json does, or returns r.Err.
func (r Record) Decode(into any) error {
	if r.Err != nil {
		return r.Err
	}
	return json.Unmarshal(r.Value, into)
}

// Read reads up to 1,000 records of any classes at one moment, and returns them in the order of refs. If some are pinned to
// one other region, and the client has an address there, all are read there.
func (s *Session) Read(ctx context.Context, refs ...Ref) ([]Record, error) {
	if len(refs) == 0 {
		return nil, nil
	}
	var lines bytes.Buffer
	for _, ref := range refs {
		if err := errors.Join(checkNames(ref.Key), json.NewEncoder(&lines).Encode(ref)); err != nil {
			return nil, err
		}
	}
	r := request.ReadTogether(lines.Bytes())
	r.Region = s.client.homeOfAny(refs)
	records, err := s.readLines(ctx, r, refs)
	if home := s.client.homeOfAny(refs); err == nil && home != r.Region {
		r.Region = home
		return s.readLines(ctx, r, refs)
	}
	return records, err
}

// readLines sends r, and notes the pins that the answer names.
func (s *Session) readLines(ctx context.Context, r request.Request, refs []Ref) ([]Record, error) {
	answer, err := s.do(ctx, r)
	if err != nil {
		return nil, err
	}
	records, lines := make([]Record, len(refs)), json.NewDecoder(bytes.NewReader(answer.Lines))
	for i, ref := range refs {
		var line json.RawMessage
		p := &Problem{}
		err := lines.Decode(&line)
		if err := cmp.Or(err, json.Unmarshal(line, p), json.Unmarshal(line, &records[i])); err != nil {
			return nil, fmt.Errorf("read line %d of the answer: %w", i+1, err)
		}
		if records[i].Key = ref.Key; p.Status >= 400 {
			records[i].Err = p
		}
		if errors.Is(p, ErrPinned) {
			s.client.pins.learn(p, ref.pinnable())
		}
	}
	return records, nil
}

// pinnable is the key; "" of a handle, which stays nowhere.
func (r Ref) pinnable() string { return keyIn(request.Read(string(r.Class), r.Key).Path) }

// homeOfAny returns the region of the first record that is known to be pinned where the client has an address, or "".
func (c *Client) homeOfAny(refs []Ref) string {
	tried := map[string]bool{"": true}
	for _, ref := range refs {
		home := c.pins.home(ref.pinnable())
		if !tried[home] && c.knows(home) {
			return home
		}
		tried[home] = true
	}
	return ""
}
