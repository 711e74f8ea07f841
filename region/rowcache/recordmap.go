package rowcache

import (
	"hash/maphash"
	"maps"
)

// recordMapShards keeps the rebuild of one shard at about 3 ms in a cache of DefaultBytes.
const recordMapShards = 64

// recordMap holds the slots of a table by key. A Go map keeps its memory when keys are deleted, so each table would
// keep that of its largest size, outside the budget. A recordMap rebuilds a shard once it has lost half of its keys.
type recordMap[S any] struct {
	seed   maphash.Seed
	shards [recordMapShards]recordShard[S]
}

type recordShard[S any] struct {
	slots map[string]*S
	peak  int // the largest length of slots
}

func newRecordMap[S any]() *recordMap[S] { return &recordMap[S]{seed: maphash.MakeSeed()} }

func (m *recordMap[S]) shardOf(key string) *recordShard[S] {
	return &m.shards[maphash.String(m.seed, key)%recordMapShards]
}

// get returns the slot of key, or nil.
func (m *recordMap[S]) get(key string) *S { return m.shardOf(key).slots[key] }

func (m *recordMap[S]) add(key string, s *S) {
	shard := m.shardOf(key)
	if shard.slots == nil {
		shard.slots = map[string]*S{}
	}
	shard.slots[key] = s
	shard.peak = max(shard.peak, len(shard.slots))
}

func (m *recordMap[S]) remove(key string) {
	shard := m.shardOf(key)
	delete(shard.slots, key)
	if len(shard.slots) < shard.peak/2 {
		smaller := make(map[string]*S, len(shard.slots))
		maps.Copy(smaller, shard.slots)
		shard.slots, shard.peak = smaller, len(smaller)
	}
}
