package topology

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/region"
)

// World returns the membership and shard configuration. Regions must agree on it before they accept claims of handles
// (unique names).
func (t *Topology) World() region.World {
	names := slices.Sorted(slices.Values(t.RegionNames()))
	digest := sha256.New()
	fmt.Fprintln(digest, names, t.Handles.Shards)
	owners, _ := t.Handles.ownerOfEachShard() // Validate has checked the owners.
	for _, owner := range owners {
		fmt.Fprintln(digest, owner)
	}
	if t.Generation > 0 { // Omit generation 0, so that the digest matches that of older builds.
		fmt.Fprintln(digest, "generation", t.Generation)
	}
	if t.Witness != nil {
		fmt.Fprintln(digest, "witness")
	}
	for _, line := range formatPinsForDigest(t.Pins) {
		fmt.Fprintln(digest, line)
	}
	return region.World{Digest: hex.EncodeToString(digest.Sum(nil)[:8]), Regions: names, Shards: t.Handles.Shards, ShardsByHome: t.Handles.ShardsByHome, Generation: t.Generation, HasWitness: t.Witness != nil, Pins: t.Pins}
}
