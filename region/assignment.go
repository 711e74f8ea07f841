package region

import (
	"maps"
	"slices"
	"strings"
)

// Assignment states which region is the leader for which handles (I10). The regions agree on each version by Paxos; see
// package election.
type Assignment struct {
	Version     uint64 `json:"version"`
	WorldDigest string `json:"world"` // the digest of the topology.yaml from which the assignment was derived
	// Generation is the generation in topology.yaml. An assignment of a later generation needs no votes from the
	// members of earlier ones.
	Generation      uint64   `json:"generation,omitempty"`
	Members         []string `json:"members"`          // the voting regions, sorted
	PreviousMembers []string `json:"former,omitempty"` // the members of the previous version; set only during a membership change
	// Holders are the regions that must all store each claim or release if one voter is a witness, which stores no
	// data. If Holders is empty, any majority suffices.
	Holders []string `json:"holders,omitempty"`
	// Joining is a newly added holder that may lack earlier claims and releases. It cannot be a leader yet.
	Joining string `json:"joining,omitempty"`
	// Founding is true for the first assignment on which the regions vote. A region that does not know it yet still
	// takes handle ownership from its topology.yaml, so all members must accept it before any owner changes.
	Founding bool              `json:"founding,omitempty"`
	Shards   int               `json:"shards"`
	Owners   map[string]string `json:"owners"` // the home of each shard, as in topology.yaml
	// Leaders maps each home region to the leader for its handles. It is empty in a world that is too small to fail
	// over by majority.
	Leaders map[string]Leader `json:"leaders,omitempty"`
}

// Leader is the process that serializes claims and releases for the handles of one home region.
type Leader struct {
	Region  string `json:"region"`
	Process string `json:"process"`
	Term    uint64 `json:"term"` // the assignment version in which this leadership began; writes of a later term win
}

// HasLeaders reports whether handles are owned by elected leaders rather than by the fixed owners in topology.yaml.
func (a *Assignment) HasLeaders() bool {
	return a != nil && (len(a.Leaders) > 0 || a.PreviousMembers != nil)
}

// Leader returns the leader for the handles of home, or the zero Leader if there is none.
func (a *Assignment) Leader(home string) Leader {
	if a == nil {
		return Leader{}
	}
	return a.Leaders[home]
}

// String lists the homes and their leaders. For example, "ap by us, eu, us" means that region us has taken over from
// region ap.
func (a *Assignment) String() string {
	if !a.HasLeaders() {
		return "as in topology.yaml"
	}
	var all []string
	for _, home := range slices.Sorted(maps.Keys(a.Leaders)) {
		if by := a.Leaders[home].Region; by != home {
			home += " by " + by
		}
		all = append(all, home)
	}
	return strings.Join(all, ", ")
}

// Next returns a copy of a with the version incremented.
func (a *Assignment) Next() *Assignment {
	next := *a
	next.Version++
	next.Leaders = maps.Clone(a.Leaders)
	return &next
}

// HasQuorum reports whether the predicate has is true for a majority of the members. During a membership change it also
// requires a majority of the previous members (joint consensus).
func (a *Assignment) HasQuorum(has func(region string) bool) bool {
	return isMajority(a.Members, has) && (a.PreviousMembers == nil || isMajority(a.PreviousMembers, has))
}

// Durable reports whether enough regions store a claim or release: all Holders if there are any, and otherwise a
// quorum.
func (a *Assignment) Durable(stores func(region string) bool) bool {
	if len(a.Holders) == 0 {
		return a.HasQuorum(stores)
	}
	return countMatching(a.Holders, stores) == len(a.Holders)
}

// CanLead reports whether the named region is eligible to lead. If there are Holders, only a holder that is not Joining
// has all claims and releases.
func (a *Assignment) CanLead(name string) bool {
	return len(a.Holders) == 0 || name != a.Joining && slices.Contains(a.Holders, name)
}

// Reconfiguring reports whether a change of members or holders is in progress.
func (a *Assignment) Reconfiguring() bool {
	return a.Founding || a.PreviousMembers != nil || a.Joining != ""
}

// IsChosen reports whether enough members have accepted the assignment for it to take effect: all for a founding
// assignment, and otherwise a quorum.
func (a *Assignment) IsChosen(has func(region string) bool) bool {
	if a.Founding {
		return countMatching(a.Members, has) == len(a.Members)
	}
	return a.HasQuorum(has)
}

func isMajority(names []string, has func(string) bool) bool {
	return 2*countMatching(names, has) > len(names)
}

func countMatching(names []string, has func(string) bool) int {
	return len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !has(name) }))
}
