package memrows

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// List is the in-memory equivalent of store.Store.List. The page carries the given version vector.
func (r Rows) List(of region.Range, maxBytes int, at crdt.Vector) region.Page {
	page, skipped := region.Page{Vector: at}, 0
	for _, key := range r.keysInRange(of) {
		item, size := r.readItem(region.Ref{Class: of.Class, Key: key})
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
func (r Rows) Read(refs []region.Ref, maxBytes int, at crdt.Vector) region.Page {
	page := region.Page{Vector: at}
	for _, ref := range refs {
		item, size := r.readItem(ref)
		if page.Items, maxBytes = append(page.Items, item), maxBytes-size; maxBytes < 0 {
			return region.Page{More: true, Vector: at}
		}
	}
	return page
}

func (r Rows) readItem(ref region.Ref) (item region.Item, size int) {
	lifecycle := r.Lifecycle(ref)
	item.Ref, item.Expires = ref, lifecycle.Expires()
	for _, row := range r.ForKey(ref.Class, ref.Key) {
		if row.LifecycleRowName != "" {
			continue
		}
		part, exists := classOf(ref.Class).responseField(row)
		if item.Exists = item.Exists || exists; exists && !part.Null {
			item.Members, size = append(item.Members, part), size+len(part.Name)+len(part.Value)
		}
	}
	return item, size
}
