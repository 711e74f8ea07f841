package region

import "slices"

// World is what regions must have in common to decide about handles (I10): which regions there are,
// and who owns which shard, as topology.yaml says.
type World struct {
	Digest  string            // of all of it; "" if nothing is known
	Regions []string          // sorted
	Shards  int               // of handles
	Owners  map[string]string // by region, the shards that it owns
	Witness bool              // there is one
	Pins    Pins
	// Generation is raised by a person when regions are lost for good, so that the others decide without them.
	Generation uint64
}

// Witness votes where there are two regions, so that one of them can go on without the other. It stores no data.
const Witness = "witness"

// Voters are those whose majority decides, sorted.
func (w World) Voters() []string {
	if !w.Witness || len(w.Regions) != 2 {
		return w.Regions
	}
	return slices.Sorted(slices.Values(append(slices.Clone(w.Regions), Witness)))
}

// Lacks lists the regions that w had and next has not.
func (w World) Lacks(next World) []string {
	return slices.DeleteFunc(slices.Clone(w.Regions), func(name string) bool { return slices.Contains(next.Regions, name) })
}

// WorldStatus is the answer of GET /world: who decides about handles, as far as a region knows.
type WorldStatus struct {
	Region  string   `json:"region"`  // that answers
	Agreed  bool     `json:"agreed"`  // by the regions; otherwise topology.yaml says it
	Version uint64   `json:"version"` // of what they have agreed; 0 if they never have
	Members []string `json:"members"` // those that agree
	// Topology is a hash of regions, shards and owners in this region's topology.yaml.
	Topology string       `json:"topology"`
	Decides  bool         `json:"decides"` // false: claims in this region get 503
	Reason   string       `json:"reason,omitempty"`
	Homes    []HomeStatus `json:"homes"`
	Problems []Problem    `json:"problems,omitempty"` // only of the witness, which has no /status
}

// HomeStatus says who decides about the handles of one home.
type HomeStatus struct {
	Home   string `json:"home"`
	Shards string `json:"shards"` // as ranges: "0-21"
	Owner  string `json:"owner"`  // the region that decides now
	Term   uint64 `json:"term"`   // since which version; 0 if topology.yaml says it
}
