package region

import (
	"maps"
	"slices"
	"strings"
)

// Assignment states which region is the leader for each group of handles (globally unique names; I10). The regions
// agree on each version of it by Paxos; see package election.
type Assignment struct {
	Version     uint64 `json:"version"`
	WorldDigest string `json:"world"` // the digest of the topology.yaml from which the assignment was derived
	// TopologyGeneration is the number in topology.yaml that an operator raises after regions are permanently lost. An
	// assignment with a higher number takes effect without the votes of the previous members.
	TopologyGeneration uint64   `json:"generation,omitempty"`
	Members            []string `json:"members"`          // the voting regions, sorted
	PreviousMembers    []string `json:"former,omitempty"` // the members of the previous version; set only during a membership change
	// RequiredReplicas lists the regions that must all store a write to a handle (unique name) before the write counts
	// as durable. The list is used if one voter is a witness, which stores no data. If the list is empty, any majority
	// suffices.
	RequiredReplicas []string `json:"holders,omitempty"`
	// JoiningReplica is a new member of RequiredReplicas. It cannot be a leader until it has caught up.
	JoiningReplica string `json:"joining,omitempty"`
	// NeedsUnanimity is true for the first assignment on which the regions vote. All members must accept that
	// assignment, not just a majority, because a region that has not seen it still follows the static owners in
	// topology.yaml.
	NeedsUnanimity bool              `json:"founding,omitempty"`
	ShardCount     int               `json:"shards"`
	ShardsByHome   map[string]string `json:"owners"` // for each region, the ranges of shards that topology.yaml assigns to it
	// LeadersByHome holds the current leader of each group of shards. The key is the group's home: the region to which
	// topology.yaml assigns the shards. The map is empty if the deployment has too few voters to fail over by majority.
	LeadersByHome map[string]Leader `json:"leaders,omitempty"`
}

// Leader is the process that serializes all claims and releases of handles (unique names) in one group of shards.
type Leader struct {
	Region    string `json:"region"`
	ProcessID string `json:"process"`
	Term      uint64 `json:"term"` // the assignment version in which this leadership began; writes of a later term win
}

// HasLeaders reports whether handles are owned by elected leaders rather than by the fixed owners in topology.yaml.
func (a *Assignment) HasLeaders() bool {
	return a != nil && (len(a.LeadersByHome) > 0 || a.PreviousMembers != nil)
}

// Leader returns the current leader of the shards that topology.yaml assigns to the region home. It returns the zero
// Leader if there is none.
func (a *Assignment) Leader(home string) Leader {
	if a == nil {
		return Leader{}
	}
	return a.LeadersByHome[home]
}

// String shows which region leads the shards of each region. For example, "ap by us, eu, us" means that us has taken
// over the shards of ap, while eu and us lead their own.
func (a *Assignment) String() string {
	if !a.HasLeaders() {
		return "as in topology.yaml"
	}
	var all []string
	for _, home := range slices.Sorted(maps.Keys(a.LeadersByHome)) {
		if by := a.LeadersByHome[home].Region; by != home {
			home += " by " + by
		}
		all = append(all, home)
	}
	return strings.Join(all, ", ")
}

// NextVersion returns a copy of the assignment with the version incremented.
func (a *Assignment) NextVersion() *Assignment {
	next := *a
	next.Version++
	next.LeadersByHome = maps.Clone(a.LeadersByHome)
	return &next
}

// HasQuorum reports whether the given predicate is true for a majority of the members. During a membership change it
// also requires a majority of the previous members (joint consensus).
func (a *Assignment) HasQuorum(agrees func(region string) bool) bool {
	return isMajority(a.Members, agrees) && (a.PreviousMembers == nil || isMajority(a.PreviousMembers, agrees))
}

// HasDurabilityQuorum reports whether enough regions store a write to a handle (unique name): all RequiredReplicas if
// there are any, and otherwise a quorum.
func (a *Assignment) HasDurabilityQuorum(stores func(region string) bool) bool {
	if len(a.RequiredReplicas) == 0 {
		return a.HasQuorum(stores)
	}
	return countMatching(a.RequiredReplicas, stores) == len(a.RequiredReplicas)
}

// CanLead reports whether the named region is eligible to be a leader. If the assignment lists RequiredReplicas, the
// region must be one of them and must have caught up, because other regions may lack acknowledged writes.
func (a *Assignment) CanLead(regionName string) bool {
	return len(a.RequiredReplicas) == 0 || regionName != a.JoiningReplica && slices.Contains(a.RequiredReplicas, regionName)
}

// Reconfiguring reports whether a change of the voting members or of the required replicas is in progress.
func (a *Assignment) Reconfiguring() bool {
	return a.NeedsUnanimity || a.PreviousMembers != nil || a.JoiningReplica != ""
}

// HasEnoughAcceptances reports whether enough members have accepted the assignment for it to take effect. The very first assignment
// needs all members, and later ones need a quorum.
func (a *Assignment) HasEnoughAcceptances(accepted func(region string) bool) bool {
	if a.NeedsUnanimity {
		return countMatching(a.Members, accepted) == len(a.Members)
	}
	return a.HasQuorum(accepted)
}

func isMajority(names []string, matches func(string) bool) bool {
	return 2*countMatching(names, matches) > len(names)
}

func countMatching(names []string, matches func(string) bool) int {
	return len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !matches(name) }))
}
