package conformance

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/client"
)

func (c call) write(ctx context.Context, s *client.Session) (any, error) {
	options := c.options()
	switch c.Call {
	case "put_profile":
		return nil, s.PutProfile(ctx, c.Key, c.Value, options...)
	case "patch_prefs":
		return nil, s.PatchPrefs(ctx, c.Key, c.Value, options...)
	case "add":
		n, err := s.Add(ctx, c.Key, c.By, options...)
		return encode(n), err
	case "add_tag":
		return nil, s.AddTag(ctx, c.Key, c.Tag, options...)
	case "remove_tag":
		return nil, s.RemoveTag(ctx, c.Key, c.Tag, options...)
	case "splice":
		text, err := s.Splice(ctx, c.Key, c.edit(), options...)
		return text.Text, err
	case "claim":
		return s.Claim(ctx, c.Key, c.Claimant, options...)
	case "release":
		return nil, s.Release(ctx, c.Key, c.Claimant, options...)
	case "add_stock":
		stock, err := s.AddStock(ctx, c.Key, c.Units, options...)
		return stock.Left, err
	case "take_stock":
		stock, err := s.TakeStock(ctx, c.Key, c.Units, options...)
		return stock.Left, err
	case "delete":
		return nil, s.Delete(ctx, c.Class, c.Key, options...)
	case "expire":
		return nil, s.Expire(ctx, c.Class, c.Key, c.ttl(), options...)
	case "update":
		return nil, s.Update(ctx, c.Key, c.appendElement, options...)
	}
	return nil, fmt.Errorf("there is no call %q", c.Call)
}

func (c call) appendElement(current json.RawMessage) (_ any, err error) {
	var elements []any
	if current != nil {
		err = json.Unmarshal(current, &elements)
	}
	return append(elements, c.Append), err
}

func (c call) writeBatch(ctx context.Context, s *client.Session) (any, error) {
	var b client.Batch
	for _, write := range c.Writes {
		write.addTo(b.Next(write.options()...))
	}
	send := s.Do
	if c.Call == "atomic" {
		send = s.Atomic
	}
	results, err := send(ctx, &b, c.options()...)
	var lines []object
	for i, result := range results {
		line := object{}
		if result.Err != nil {
			line["error"] = errorName(result.Err)
		} else if c.Writes[i].Call == "add" && !result.Repeated {
			line["value"] = encode(result.Count)
		}
		lines = append(lines, line)
	}
	return lines, err
}

func (c call) addTo(b *client.Batch) {
	switch c.Call {
	case "put_profile":
		b.PutProfile(c.Key, c.Value)
	case "patch_prefs":
		b.PatchPrefs(c.Key, c.Value)
	case "add":
		b.Add(c.Key, c.By)
	case "add_tag":
		b.AddTag(c.Key, c.Tag)
	case "remove_tag":
		b.RemoveTag(c.Key, c.Tag)
	case "splice":
		b.Splice(c.Key, c.edit())
	case "claim":
		b.Claim(c.Key, c.Claimant)
	case "release":
		b.Release(c.Key, c.Claimant)
	case "add_stock":
		b.AddStock(c.Key, c.Units)
	case "take_stock":
		b.TakeStock(c.Key, c.Units)
	case "delete":
		b.Delete(c.Class, c.Key)
	case "expire":
		b.Expire(c.Class, c.Key, c.ttl())
	}
}

func (c call) options() (options []client.Option) {
	if c.IdempotencyKey != "" {
		options = append(options, client.Once(c.IdempotencyKey))
	}
	if c.Ack != "" {
		options = append(options, client.With(c.Ack))
	}
	if c.TTLMS != 0 {
		options = append(options, c.ttl())
	}
	if c.IfMatch != "" {
		options = append(options, client.IfMatch(c.IfMatch))
	}
	if c.IfAbsent {
		options = append(options, client.IfAbsent())
	}
	if c.IfExists {
		options = append(options, client.IfExists())
	}
	return options
}

func (c call) ttl() client.Option { return client.TTL(time.Duration(c.TTLMS) * time.Millisecond) }

func (c call) edit() client.Edit {
	return client.Edit{At: c.At, Delete: c.Delete, Insert: c.Insert, Seen: c.Seen}
}
