package store

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// maxCachedReadRows bounds the time for which one read locks the cache.
const maxCachedReadRows = 2000

// readFromCache returns the records named by refs if all of them are cached, and they fit into maxBytes. Rows, lifecycles
// and version vector are those of one commit (I6, I15).
func (s *Store) readFromCache(refs []region.Ref, maxBytes int) (p region.Page, ok bool) {
	rows := 0
	p.Vector, ok = s.cache.View(func() bool {
		for _, ref := range refs {
			item, ok := s.cachedItem(ref)
			for _, m := range item.Members {
				maxBytes -= len(m.Name) + len(m.Value)
			}
			if p.Items, rows = append(p.Items, item), rows+len(item.Members); !ok || maxBytes < 0 || rows > maxCachedReadRows {
				return false
			}
		}
		return true
	})
	return p, ok
}

// cachedItem must be called within rowcache.Cache.View.
func (s *Store) cachedItem(ref region.Ref) (item region.Item, ok bool) {
	var lifecycle state.Lifecycle
	c := &s.classes
	if !ref.Class.Deletable() || s.mayHaveDeletions.Load() && !c.lifecycles[ref.Class].cache.ReadInView(ref.Key, func(_ string, l state.Lifecycle) { lifecycle = l }) {
		return item, false
	}
	item = region.Item{Ref: ref, Expires: lifecycle.Expires(), Members: []region.Field{}}
	add := func(name, value string) {
		item.Exists, item.Members = true, append(item.Members, region.Field{Name: name, Value: value})
	}
	switch ref.Class {
	case region.Profile:
		ok = c.profile.cache.ReadInView(ref.Key, func(name string, r crdt.Register) { addRegister(&item, &lifecycle, name, r) })
	case region.Prefs:
		var damage error
		ok = c.prefs.cache.ReadInView(ref.Key, func(name string, r crdt.Register) { damage = addPrefsRow(&item, &lifecycle, name, r) }) && damage == nil
	case region.Counter:
		ok = c.counter.cache.ReadInView(ref.Key, func(_ string, shares crdt.Shares) {
			if shares.Exists() {
				add("", shares.Value().String())
			}
		})
	case region.Tags:
		ok = c.tags.cache.ReadInView(ref.Key, func(tag string, adds crdt.Dots) {
			if lifecycle.HasLiveAdd(adds) {
				add(tag, "")
			}
		})
	}
	return item, ok
}
