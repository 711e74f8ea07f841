package region

import (
	"maps"
	"slices"
	"strings"
)

// Assignment says which region decides about which handles (I10). The regions agree on each version of it,
// by package election.
type Assignment struct {
	Version uint64 `json:"version"`
	World   string `json:"world"` // digest of the topology.yaml that it was made of
	// Generation is that of the topology.yaml. One of a later generation needs nobody of those before.
	Generation uint64   `json:"generation,omitempty"`
	Members    []string `json:"members"`          // regions that vote, sorted
	Former     []string `json:"former,omitempty"` // members of the version before, while a change of members is under way
	// Holders are the regions that store each decision, if a witness votes: it stores none. Otherwise any majority does.
	Holders []string `json:"holders,omitempty"`
	// Joining is the holder that may lack earlier decisions. It decides nothing yet.
	Joining string `json:"joining,omitempty"`
	// Founding: the regions have just begun to agree. One that does not know this version yet decides by its
	// topology.yaml, so all have to accept it before anything changes.
	Founding bool              `json:"founding,omitempty"`
	Shards   int               `json:"shards"`
	Owners   map[string]string `json:"owners"` // the home of each shard, as in topology.yaml
	// Leaders decide about the handles of each home. A world that is too small for a majority has none.
	Leaders map[string]Leader `json:"leaders,omitempty"`
}

// Leader is the process that decides about the handles of a home.
type Leader struct {
	Region  string `json:"region"`
	Process string `json:"process"`
	Term    uint64 `json:"term"` // the version with which it began: the decisions of a later one win
}

// Leads reports whether only leaders decide. Otherwise those do that topology.yaml names.
func (a *Assignment) Leads() bool { return a != nil && (len(a.Leaders) > 0 || a.Former != nil) }

// Leader is that of a home; zero if there is none.
func (a *Assignment) Leader(home string) Leader {
	if a == nil {
		return Leader{}
	}
	return a.Leaders[home]
}

// String lists the leaders, such as "ap by us, eu, us" if us decides for ap.
func (a *Assignment) String() string {
	if !a.Leads() {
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

// Next is a copy with the next version.
func (a *Assignment) Next() *Assignment {
	next := *a
	next.Version++
	next.Leaders = maps.Clone(a.Leaders)
	return &next
}

// Most reports whether most of the members have something.
func (a *Assignment) Most(has func(region string) bool) bool {
	return most(a.Members, has) && (a.Former == nil || most(a.Former, has))
}

// Durable reports whether enough regions store a decision.
func (a *Assignment) Durable(stores func(region string) bool) bool {
	if len(a.Holders) == 0 {
		return a.Most(stores)
	}
	return count(a.Holders, stores) == len(a.Holders)
}

// Informed reports whether a region may have all decisions, and so lead.
func (a *Assignment) Informed(name string) bool {
	return len(a.Holders) == 0 || name != a.Joining && slices.Contains(a.Holders, name)
}

// Changes reports whether a change of members or holders is under way.
func (a *Assignment) Changes() bool { return a.Founding || a.Former != nil || a.Joining != "" }

// Enough reports whether the members that have accepted the assignment suffice to make it valid.
func (a *Assignment) Enough(has func(region string) bool) bool {
	if a.Founding {
		return count(a.Members, has) == len(a.Members)
	}
	return a.Most(has)
}

func most(names []string, has func(string) bool) bool { return 2*count(names, has) > len(names) }

func count(names []string, has func(string) bool) int {
	return len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !has(name) }))
}
