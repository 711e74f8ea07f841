package client

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// Conflict is a write that has lost to a concurrent write or deletion.
type Conflict struct {
	ID, Key, Field, Reason string
	Class                  Class
	At                     time.Time // when the region merged the two writes
	Lost, Won              struct{ Value json.RawMessage }
}

// ConflictQuery selects conflicts. A field that is empty selects all.
type ConflictQuery struct {
	Class       Class
	Key, Prefix string
	Before      string // the cursor that Conflicts returned with the previous page
}

// Conflicts returns a page of the responding region's own lost writes, newest first, and the cursor of the next page.
// The cursor is empty at the end.
func (s *Session) Conflicts(ctx context.Context, q ConflictQuery) (page []Conflict, next string, err error) {
	query := url.Values{"class": {string(q.Class)}, "key": {q.Key}, "prefix": {q.Prefix}, "before": {q.Before}}
	maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })
	home := s.client.firstKnownHomeRegion([]Ref{{ClassProfile, cmp.Or(q.Key, q.Prefix)}})
	a, err := s.do(ctx, request.Request{Method: http.MethodGet, Path: "/conflicts?" + query.Encode(), Region: home, MinFormat: format.Conditional})
	if err = cmp.Or(err, json.Unmarshal(a.Conflicts, &page)); len(page) > 0 {
		next = page[len(page)-1].ID
	}
	return page, cmp.Or(a.NextCursor, next), err
}
