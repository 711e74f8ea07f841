package store

import (
	"hash/maphash"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// recentAccessPeriod is how long the pages of an access are assumed to stay in memory.
const recentAccessPeriod = 5 * time.Second

// recentAccesses holds hashes of the latest accesses, which need no second prefetch. That a row is in the cache does
// not suffice: Postgres may have evicted the page that the commit writes.
type recentAccesses struct {
	seed   maphash.Seed
	hashes [4096]atomic.Uint64
}

// filter records the accesses, and returns what remains to be prefetched. It modifies all. The record and the
// idempotency key of an access are on different pages, and either may be recent without the other.
func (r *recentAccesses) filter(all []state.Access, now time.Duration) []state.Access {
	period := maphash.Comparable(r.seed, now/recentAccessPeriod)
	for i := range all {
		if key := all[i].IdempotencyKey; key != "" && r.add(period+r.hashOfIdempotencyKey(key)) {
			all[i].IdempotencyKey = ""
		}
	}
	return slices.DeleteFunc(all, func(a state.Access) bool { return r.add(period+r.hashOfRecord(&a)) && a.IdempotencyKey == "" })
}

// add records a hash, and reports whether it was recorded already.
func (r *recentAccesses) add(hash uint64) (isRecent bool) {
	return r.hashes[hash%uint64(len(r.hashes))].Swap(hash) == hash
}

func (r *recentAccesses) hashOfIdempotencyKey(key string) uint64 {
	if len(key) >= 36 && key[13] == '-' && key[14] == '7' { // The UUIDv7 of one minute share a few pages.
		key = key[:8]
	}
	return maphash.String(r.seed, key)
}

func (r *recentAccesses) hashOfRecord(a *state.Access) uint64 {
	hash := maphash.Comparable(r.seed, struct {
		region.Ref
		whole, lifecycle bool
	}{a.Ref, a.ReadsWhole, a.WritesLifecycle})
	if a.IndexChange != nil {
		hash += maphash.Comparable(r.seed, a.IndexChange.ID)
	}
	for _, m := range a.Members {
		hash += maphash.String(r.seed, m.Name)
	}
	return hash
}
