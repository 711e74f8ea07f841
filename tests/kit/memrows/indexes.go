package memrows

import (
	"cmp"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// IndexPage is the in-memory equivalent of store.Store.QueryIndex for an index with the given entries, which it modifies.
func (r Rows) IndexPage(entries []index.Entry, scan index.Scan, maxBytes int, at crdt.Vector) region.Page {
	entries = slices.DeleteFunc(entries, func(e index.Entry) bool { return e.SortKey < scan.From || e.SortKey >= scan.Below })
	if slices.SortFunc(entries, func(a, b index.Entry) int { return cmp.Compare(a.SortKey, b.SortKey) }); scan.Descending {
		slices.Reverse(entries)
	}
	page, last := region.Page{Vector: at}, ""
	for i, e := range entries {
		item, size := itemOf(region.Ref{Class: scan.Class, Key: e.Key}, r.ForKey(scan.Class, e.Key), nil)
		_, home := scan.Pins.Find(e.Key)
		visible := !item.Expires.Passed(scan.Now) && (home == "" || home == scan.Region)
		if tag := (region.Field{Name: e.Tag}); scan.Class == region.Tags {
			visible = visible && slices.Contains(item.Members, tag)
			item, size = region.Item{Ref: item.Ref, Exists: true, Members: []region.Field{tag}}, 0
		}
		if visible && (len(page.Items) == scan.Limit || maxBytes < 0) {
			page.More, page.Next = true, scan.Cursor(last)
			break
		}
		if visible {
			page.Items, maxBytes, last = append(page.Items, item), maxBytes-size, e.SortKey
		}
		if i == scan.Limit+scan.MaxSkipped {
			page.More, page.Next = true, scan.Cursor(cmp.Or(last, e.SortKey))
			break
		}
	}
	return page
}

// ScanIndexEntries derives the entries of d from the rows alone, by sort key. Soft-deleted tags have entries.
func (r Rows) ScanIndexEntries(d index.Definition) map[string]index.Entry {
	entries := map[string]index.Entry{}
	for id, row := range r {
		var e index.Entry
		switch {
		case id.Class != d.Class || id.LifecyclePart != "" || !d.Covers(id.Key):
		case d.Class == region.Profile:
			e = d.ProfileEntry(id.Key, row.Register.Value)
		case d.Class == region.Tags:
			e = index.TagEntry(id.Key, id.MemberName)
		case d.Class == region.Counter && row.Counter.Exists():
			e = d.EntryOf(id.Key, func(int) string { return row.Counter.Value().String() })
		case d.Class == region.Prefs && id.MemberName == d.Fields[0].Name:
			e = d.EntryOf(id.Key, func(i int) string {
				if field, left := r.withoutDeletedContent(r[RowID{Class: d.Class, Key: id.Key, MemberName: d.Fields[i].Name}]); left {
					return field.Register.Value
				}
				return ""
			})
		}
		if e.SortKey != "" {
			entries[e.SortKey] = e
		}
	}
	return entries
}
