package rowcache

import (
	"slices"
	"strings"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

const (
	maxSetSizes       = 50_000  // A further size evicts a random one.
	maxChangesPerView = 250_000 // A view that falls further behind is closed.
)

// SetSizes caches the number of tags in large sets. A reader counts a set once, and commits keep that number exact
// until the set is deleted. It is safe for concurrent use. Clear must be called before the first Put.
type SetSizes struct {
	mu    sync.Mutex
	sizes map[string]*int // as of the last commit; pointers, because assigning to a map would keep a log entry alive by its key
	views []*SizeView
}

// SizeView translates between the cached sizes and those in a reader's database snapshot, which may be older. To do so,
// it records all changes of sets while it is open. A closed view finds and stores nothing.
type SizeView struct {
	cache       *SetSizes
	changes     map[string][]sizeChange
	changeCount int
}

type sizeChange struct {
	commit  int64
	delta   int
	deleted bool // A deletion or expiry has removed an unknown number of tags.
}

// OpenView must be called before the reader takes its snapshot. The caller must close the view.
func (s *SetSizes) OpenView() *SizeView {
	s.mu.Lock()
	defer s.mu.Unlock()
	v := &SizeView{cache: s, changes: map[string][]sizeChange{}}
	s.views = append(s.views, v)
	return v
}

// Clear drops all sizes and closes all views.
func (s *SetSizes) Clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sizes, s.views = map[string]*int{}, nil
}

// Update applies the rows of the commit with the given number. It must return before any reader uses that commit.
func (s *SetSizes) Update(rows *state.Rows, commit int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.sizes)+len(s.views) == 0 {
		return
	}
	lifecycles := rows.Lifecycles[region.Tags]
	for key, l := range lifecycles {
		if !l.Old.SoftDeletedUpTo.Covers(l.New.SoftDeletedUpTo) {
			delete(s.sizes, key)
			s.record(key, sizeChange{commit: commit, deleted: true})
		}
	}
	for m, adds := range rows.Tags {
		l := lifecycles[m.Key]
		if delta := countIfMember(adds.New, &l.New) - countIfMember(adds.Old, &l.Old); delta != 0 {
			s.record(m.Key, sizeChange{commit: commit, delta: delta})
		}
	}
	s.views = slices.DeleteFunc(s.views, func(v *SizeView) bool { return v.changeCount > maxChangesPerView })
}

// countIfMember returns 1 if one of a tag's adds is not deleted, and 0 otherwise.
func countIfMember(adds crdt.Dots, l *state.Lifecycle) int {
	if l.HasLiveAdd(adds) {
		return 1
	}
	return 0
}

func (s *SetSizes) record(key string, c sizeChange) {
	if size := s.sizes[key]; size != nil {
		*size += c.delta
	}
	for _, v := range s.views {
		v.changes[key] = append(v.changes[key], c)
		v.changeCount++
	}
}

// Close stops the recording of changes.
func (v *SizeView) Close() {
	v.cache.mu.Lock()
	defer v.cache.mu.Unlock()
	v.cache.views = slices.DeleteFunc(v.cache.views, func(open *SizeView) bool { return open == v })
}

// Get returns the size that a set had after the given commit, if that is known.
func (v *SizeView) Get(key string, commit int64) (size int, known bool) {
	v.cache.mu.Lock()
	defer v.cache.mu.Unlock()
	if growth, known := v.growthAfter(key, commit); known && v.cache.sizes[key] != nil {
		return *v.cache.sizes[key] - growth, true
	}
	return 0, false
}

// Put caches the size that a set had after the given commit, unless the set has been deleted since.
func (v *SizeView) Put(key string, commit int64, size int) {
	v.cache.mu.Lock()
	defer v.cache.mu.Unlock()
	growth, known := v.growthAfter(key, commit)
	if !known {
		return
	}
	for other := range v.cache.sizes {
		if len(v.cache.sizes) < maxSetSizes {
			break
		}
		delete(v.cache.sizes, other)
	}
	v.cache.sizes[strings.Clone(key)] = new(size + growth)
}

func (v *SizeView) growthAfter(key string, commit int64) (growth int, known bool) {
	known = slices.Contains(v.cache.views, v)
	for _, c := range v.changes[key] {
		if c.commit > commit {
			growth, known = growth+c.delta, known && !c.deleted
		}
	}
	return growth, known
}
