package conformance

import (
	"context"
	"errors"

	"github.com/pangea-db/pangea/client"
)

func (c call) get(ctx context.Context, s *client.Session) (any, error) {
	var item client.Item
	var err error
	switch c.Class {
	case "counter":
		n, err := s.Counter(ctx, c.Key)
		return object{"value": encode(n)}, err
	case "text":
		text, err := s.Text(ctx, c.Key)
		return object{"value": text.Text, "version": text.Version}, err
	case "tags":
		item.Tags, err = s.Tags(ctx, c.Key)
	case "handle":
		item.Claimant, err = s.Handle(ctx, c.Key)
	case "stock":
		item.Stock, err = s.Stock(ctx, c.Key)
	default:
		item, err = s.Get(ctx, c.Class, c.Key, "")
	}
	if errors.Is(err, client.ErrNotFound) {
		return object{"value": nil}, nil
	}
	return object{"value": valueOf(c.Class, item.Record), "etag": item.ETag}, err
}

func (c call) readSeveral(ctx context.Context, s *client.Session) (any, error) {
	results := []any{}
	query := client.IndexQuery{Equal: c.Equal, From: c.From, To: c.To, Descending: c.Descending, Limit: c.Limit}
	switch c.Call {
	case "query_tags":
		return s.QueryTags(ctx, c.Key, client.TagQuery{Limit: c.Limit, After: c.After, Has: c.Has})
	case "count":
		return s.Count(ctx, c.Index, query)
	case "read":
		records, err := s.Read(ctx, c.Records...)
		for i, record := range records {
			results = append(results, valueOf(c.Records[i].Class, record))
		}
		return results, err
	case "conflicts":
		page, _, err := s.Conflicts(ctx, client.ConflictQuery{Key: c.Key})
		for _, conflict := range page {
			results = append(results, conflict.Lost.Value)
		}
		return results, err
	case "list":
		for record, err := range s.List(ctx, c.Class, client.Range{Prefix: c.Prefix, Descending: c.Descending}) {
			if err != nil {
				return nil, err
			}
			results = append(results, object{"key": record.Key, "value": valueOf(c.Class, record)})
		}
	case "query":
		for item, err := range s.Query(ctx, c.Index, query) {
			if err != nil {
				return nil, err
			}
			results = append(results, item.Key)
		}
	}
	return results, nil
}

// valueOf returns a record's value in the form of the driver protocol.
func valueOf(class client.Class, r client.Record) any {
	switch {
	case errors.Is(r.Err, client.ErrNotFound):
		return nil
	case r.Err != nil:
		return object{"error": errorName(r.Err)}
	case class == "counter":
		return string(r.Value)
	case class == "tags":
		return append([]string{}, r.Tags...)
	case class == "text":
		return r.Text
	case class == "handle":
		return r.Claimant
	case class == "stock":
		return r.Left
	}
	return r.Value
}
