package memrows

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// List is the in-memory equivalent of store.Store.List. The page carries the given version vector.
func (r Rows) List(of region.Range, maxBytes int, at crdt.Vector) region.Page {
	page, skipped := region.Page{Vector: at}, 0
	var q *region.TagQuery
	if of.TagLimit != nil && of.Class == region.Tags {
		q = &region.TagQuery{Limit: *of.TagLimit}
	}
	for _, key := range r.keysInRange(of) {
		item, size := itemOf(region.Ref{Class: of.Class, Key: key}, r.ForKey(of.Class, key), q)
		switch {
		case item.Expires.Passed(of.Now):
			skipped++
		case !item.Exists:
			skipped += r.countStoredRows(item.Ref)
		case len(page.Items) == of.Limit || maxBytes < 0:
			page.More, page.Next = true, page.Items[len(page.Items)-1].Key
			return page
		default:
			page.Items, maxBytes = append(page.Items, item), maxBytes-size
		}
		if skipped >= of.MaxSkippedRows {
			page.More, page.Next = true, key
			return page
		}
	}
	return page
}

// countStoredRows returns how many rows the record would have in its Postgres table, including deleted rows that await
// garbage collection.
func (r Rows) countStoredRows(ref region.Ref) (n int) {
	for id, row := range r {
		if id.Class == ref.Class && id.Key == ref.Key && id.LifecyclePart == "" {
			n += max(1, len(row.Counter), len(row.Dots), len(row.Runs))
		}
	}
	return n
}

// keysInRange returns the stored keys in a range, in the range's order. It deliberately does not use Range.Bounds, so
// that tests can check that method against an independent implementation.
func (r Rows) keysInRange(of region.Range) (keys []string) {
	for id := range r {
		beyond := of.After == "" || id.Key != of.After && (id.Key < of.After) == of.Descending
		if id.Class == of.Class && id.LifecyclePart == "" && strings.HasPrefix(id.Key, of.Prefix) && beyond {
			keys = append(keys, id.Key)
		}
	}
	if slices.Sort(keys); of.Descending {
		slices.Reverse(keys)
	}
	return slices.Compact(keys)
}

// Read is the in-memory equivalent of store.Store.Read. The page carries the given version vector.
func (r Rows) Read(refs []region.Ref, tagQueries map[int]region.TagQuery, maxBytes int, at crdt.Vector) region.Page {
	page := region.Page{Vector: at}
	for i, ref := range refs {
		var q *region.TagQuery
		if query, ok := tagQueries[i]; ok {
			q = &query
		}
		item, size := itemOf(ref, r.ForKey(ref.Class, ref.Key), q)
		if page.Items, maxBytes = append(page.Items, item), maxBytes-size; maxBytes < 0 {
			return region.Page{More: true, Vector: at}
		}
	}
	return page
}

// itemOf returns the record with the given rows, and its size in bytes. q, if it is not nil, selects the tags of a set.
func itemOf(ref region.Ref, rows []state.Row, q *region.TagQuery) (item region.Item, size int) {
	item.Ref = ref
	for _, row := range rows {
		if IsExpiryRow(row) {
			item.Expires = region.Expiry(row.Register.Value)
		}
		if row.LifecycleRowName != "" {
			continue
		}
		if ref.Class == region.Profile || ref.Class == region.Prefs {
			item.ETag = item.ETag.With(row.MemberName, row.Register)
		}
		part, exists := classOf(ref.Class).responseField(row)
		if item.Exists = item.Exists || exists; exists && !part.Null {
			item.Members = append(item.Members, part)
		}
	}
	if q != nil {
		item.Size = len(item.Members)
		item.Members, item.Next = selectTags(item.Members, *q)
	}
	for _, part := range item.Members {
		size += len(part.Name) + len(part.Value)
	}
	return item, size
}

func selectTags(all []region.Field, q region.TagQuery) (page []region.Field, next string) {
	if q.Descending && q.Has == nil {
		slices.Reverse(all)
	}
	for _, tag := range all {
		beyond := q.After == "" || tag.Name != q.After && (tag.Name < q.After) == q.Descending
		if slices.Contains(q.Has, tag.Name) || q.Has == nil && q.Limit > 0 && beyond {
			page = append(page, tag)
		}
	}
	if q.Has == nil && len(page) > q.Limit {
		return page[:q.Limit], page[q.Limit-1].Name
	}
	return page, ""
}
