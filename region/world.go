package region

import "slices"

// World is the deployment configuration in topology.yaml: the set of regions, and the owner of each shard of handles
// (unique names). Regions must agree on it before they accept claims of handles (I10).
type World struct {
	Digest       string            // a hash of this configuration; "" if it is unknown
	Regions      []string          // the names of the regions, sorted
	Shards       int               // the number of shards into which handles are hashed
	ShardsByHome map[string]string // the shards that each region owns
	HasWitness   bool              // true if a witness is configured
	Pins         Pins
	// Generation is incremented by an operator when regions are permanently lost, so that the remaining regions form a
	// quorum without them.
	Generation uint64
}

// Witness is the name of the tie-breaking voter in a deployment of two regions. Its vote lets one region continue
// without the other. It stores no data.
const Witness = "witness"

// Voters returns the sorted names of the voters in leader elections: the regions, plus the witness if there are exactly
// two regions.
func (w World) Voters() []string {
	if !w.HasWitness || len(w.Regions) != 2 {
		return w.Regions
	}
	return slices.Sorted(slices.Values(append(slices.Clone(w.Regions), Witness)))
}

// RegionsRemovedIn returns the regions that are in w but not in next.
func (w World) RegionsRemovedIn(next World) []string {
	return slices.DeleteFunc(slices.Clone(w.Regions), func(name string) bool { return slices.Contains(next.Regions, name) })
}

// WorldStatus is the response of GET /world: one region's view of which regions own which handles.
type WorldStatus struct {
	Region            string   `json:"region"`  // the responding region
	OwnersElected     bool     `json:"agreed"`  // true if the shard owners were elected; false if they come from topology.yaml
	AssignmentVersion uint64   `json:"version"` // the version of the elected leader assignment; 0 before the first election
	Members           []string `json:"members"` // the voting members
	// TopologyDigest is a hash of regions, shards and owners in this region's topology.yaml.
	TopologyDigest  string       `json:"topology"`
	AcceptsClaims   bool         `json:"decides"` // if false, this region rejects claims of handles (unique names) with 503
	RejectionReason string       `json:"reason,omitempty"`
	Homes           []HomeStatus `json:"homes"`
	Problems        []Problem    `json:"problems,omitempty"` // set only by the witness, which has no /status
}

// HomeStatus names the current owner of the shards that topology.yaml assigns to the region Home. After a failover, the
// owner is another region.
type HomeStatus struct {
	Home   string `json:"home"`
	Shards string `json:"shards"` // the shards that topology.yaml assigns to the region Home, as ranges such as "0-21"
	Owner  string `json:"owner"`  // the region that currently accepts claims for these shards
	Term   uint64 `json:"term"`   // the owner's leader term; 0 if the owner comes from topology.yaml
}
