package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

const (
	// maxLagSeconds is the replication lag, in seconds, above which a region is degraded. It matches the alert PangeaBehind.
	maxLagSeconds = 10
	// maxGCDelaySeconds is the garbage collection delay, in seconds, above which a region is degraded. It matches the alert
	// PangeaGarbageStays.
	maxGCDelaySeconds = 3600
)

// statusResponse holds the fields that this package needs from a region's /status, a router's /router/status or the
// witness's /world.
type statusResponse struct {
	region.Status
	Version               any              `json:"version"` // shadows Status.Version, because in /world this member is a number
	CurrentUpstreamRegion string           `json:"current"` // the region to which a router sends its clients
	Upstreams             []routerUpstream `json:"regions"`
}

// routerUpstream is a router's view of the health of one region to which it can forward requests.
type routerUpstream struct {
	Region, Address, Reason string
	ConsecutiveFailures     int `json:"consecutive_failures"`
	Drained                 bool
}

// drainedRegions returns the regions that a router reports as drained.
func (r *statusResponse) drainedRegions() (names []string) {
	for _, u := range r.Upstreams {
		if u.Drained {
			names = append(names, u.Region)
		}
	}
	return names
}

// statusResponses maps process names to their status responses. The value is nil for a process that did not respond.
type statusResponses map[string]*statusResponse

// problemList collects the conditions of one process that need an operator's attention.
type problemList []region.Problem

func (p *problemList) add(kind, remedy, format string, args ...any) {
	*p = append(*p, region.Problem{Kind: kind, Detail: fmt.Sprintf(format, args...), Remedy: remedy})
}

// setProblems stores the given problems in the status and appends them to its StateReason. A ready process with any
// problem becomes degraded.
func (p *Process) setProblems(found problemList) {
	p.Problems = found
	var reasons []string
	if p.StateReason != "" {
		reasons = append(reasons, p.StateReason)
	}
	for _, problem := range found {
		if detail := strings.TrimSuffix(problem.Detail, "."); !strings.Contains(p.StateReason, detail) {
			reasons = append(reasons, detail)
		}
	}
	p.StateReason = strings.Join(reasons, "; ")
	if len(found) > 0 && p.State == Ready {
		p.State = Degraded
	}
}

// selfReportedProblems returns the problems that the process reports itself, plus one for each garbage collection job that is
// far behind.
func (p *statusResponse) selfReportedProblems() problemList {
	found := problemList(p.Problems)
	for _, job := range p.GC {
		if job.BacklogAgeSeconds > maxGCDelaySeconds && job.Name != "erasures_aging" { // the job erasures_aging is exempt, because a delay of a day is normal for it
			found.add("gc-behind", "Bring back what garbage collection waits for: see PangeaGarbageStays in the runbook.",
				"garbage collection of %s is %.0f min behind, and waits for %s", job.Name, job.BacklogAgeSeconds/60, cmp.Or(job.WaitsFor, "nothing"))
		}
	}
	return found
}

// networkProblems returns the cross-region problems in the status response of one region or router: unreachable peers,
// replication lag, and handles (unique names) that cannot be claimed.
func (all statusResponses) networkProblems(topo *topology.Topology, p *statusResponse) (found problemList) {
	for _, u := range p.Upstreams {
		if other := all["region-"+u.Region]; other != nil && other.Ready && u.Reason != "" && u.ConsecutiveFailures > 0 {
			found.add("unreachable", firewallRemedy(u.Address), "cannot use %s at %s, although that region is ready: it %s", u.Region, u.Address, u.Reason)
		}
	}
	if !p.Ready {
		return found
	}
	for _, peer := range p.Peers {
		found.addPeerProblem(topo, peer, all["region-"+peer.Region] != nil)
	}
	for _, log := range slices.Sorted(maps.Keys(p.Lag)) {
		if lag := p.Lag[log].Seconds; lag > maxLagSeconds {
			found.add("lag", "If the lag does not shrink once all regions are reachable, see PangeaBehind in the runbook.", "is %.0f s behind %s", lag, log)
		}
	}
	if !p.Handles.AcceptsClaims {
		found.add("handles", "Run `pangea world show` to see which regions the handles wait for.", "claims of handles get 503: %s", p.Handles.RejectionReason)
	}
	return found
}

// addPeerProblem adds a problem if a region reports its peer as unreachable, deregistered or not ready. If this program
// can reach a peer that the region cannot, it suggests checking the firewall.
func (p *problemList) addPeerProblem(topo *topology.Topology, peer region.PeerStatus, reachableFromHere bool) {
	r, _ := topo.Region(peer.Region)
	stream := r.NATS
	if cluster, ok := topo.Cluster(peer.Region); ok {
		stream = strings.Join(cluster.Servers, ", ")
	}
	switch {
	case !peer.Reachable && reachableFromHere:
		p.add("unreachable", firewallRemedy(stream), "cannot reach %s at %s, although %s responds", peer.Region, stream, r.HTTP)
	case !peer.Reachable:
		p.add("unreachable", "Start "+peer.Region+", or repair the network to its machine.", "cannot reach %s", peer.Region)
	case !peer.RegisteredForRetention:
		p.add("deregistered", "Wait until "+peer.Region+" has installed a snapshot: see PangeaPeerDeregistered in the runbook.", "keeps no logs for %s", peer.Region)
	case !peer.Ready:
		p.add("peer-not-ready", "Wait until "+peer.Region+" is ready, or remove the cause that it names.", "%s is not ready", peer.Region)
	}
}

func firewallRemedy(address string) string {
	return "Check that no firewall blocks " + address + ", and that its name resolves on the other machines."
}
