package topology

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
)

const maxShards = 1 << 16

// HandleSharding divides the handles (globally unique names) into shards, and assigns each shard to the region that
// normally owns it (I10).
type HandleSharding struct {
	Shards       int               `yaml:"shards"`
	ShardsByHome map[string]string `yaml:"owners"` // each region's shard numbers, such as "0-21", "3" or "0-4,9"
}

// Shard returns the shard of a handle: the CRC-32 (IEEE) of its name, modulo the number of shards.
func (h HandleSharding) Shard(name string) int {
	return int(crc32.ChecksumIEEE([]byte(name)) % uint32(h.Shards))
}

// Owner returns the region to which topology.yaml assigns the handle's shard.
func (h HandleSharding) Owner(name string) string {
	shard := h.Shard(name)
	for region, ranges := range h.ShardsByHome {
		for r := range strings.SplitSeq(ranges, ",") {
			if first, last, err := parseShardRange(r); err == nil && first <= shard && shard <= last {
				return region
			}
		}
	}
	return "" // unreachable once validated
}

// ownerOfEachShard returns the owner of each shard, or an error unless each has exactly one.
func (h HandleSharding) ownerOfEachShard() ([]string, error) {
	owners := make([]string, h.Shards)
	for region, ranges := range h.ShardsByHome {
		for r := range strings.SplitSeq(ranges, ",") {
			first, last, err := parseShardRange(r)
			if err != nil || first < 0 || last >= h.Shards || first > last {
				return nil, fmt.Errorf("handles.owners: %s: %q is no range within 0-%d", region, r, h.Shards-1)
			}
			for s := first; s <= last; s++ {
				if owners[s] != "" {
					return nil, fmt.Errorf("handles.owners: shard %d belongs to %s and to %s", s, owners[s], region)
				}
				owners[s] = region
			}
		}
	}
	if s := slices.Index(owners, ""); s >= 0 {
		return nil, fmt.Errorf("handles.owners: shard %d has no owner", s)
	}
	return owners, nil
}

func parseShardRange(s string) (first, last int, err error) {
	from, to, isRange := strings.Cut(strings.TrimSpace(s), "-")
	if first, err = strconv.Atoi(from); err != nil || !isRange {
		return first, first, err
	}
	last, err = strconv.Atoi(to)
	return first, last, err
}

func (h HandleSharding) validate(regions map[string]bool) error {
	if h.Shards < 1 || h.Shards > maxShards {
		return fmt.Errorf("handles.shards is %d, want 1 to %d", h.Shards, maxShards)
	}
	for region := range h.ShardsByHome {
		if !regions[region] {
			return fmt.Errorf("handles.owners: unknown region %q", region)
		}
	}
	_, err := h.ownerOfEachShard()
	return err
}
