package status

import (
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

func TestProblems(t *testing.T) {
	topo := &topology.Topology{Regions: []topology.Region{{Name: "eu", HTTP: "eu.example.com:8101", NATS: "eu.example.com:4201"}}}
	status := region.Status{
		Ready: true,
		Peers: []region.PeerStatus{
			{Region: "us", RegisteredForRetention: true, Reachable: true, Ready: true},
			{Region: "ap", RegisteredForRetention: true},
			{Region: "eu", RegisteredForRetention: true},
			{Region: "sa", Reachable: true, Ready: true},
			{Region: "af", RegisteredForRetention: true, Reachable: true},
		},
		Lag:     map[string]region.LagStatus{"us": {Seconds: 10}, "ap": {Seconds: 35}},
		Handles: region.HandleStatus{RejectionReason: "too few"},
		GC: []region.JobStatus{
			{Name: "expired", BacklogAgeSeconds: 7200, WaitsFor: "region ap"}, {Name: "logs", BacklogAgeSeconds: 60}, {Name: "erasures_aging", BacklogAgeSeconds: 7200},
		},
	}
	all := statusResponses{"region-eu": {Status: region.Status{Ready: true}}, "region-ap": nil}
	for p, want := range map[*statusResponse]string{
		{Status: status}: "garbage collection of expired is 120 min behind, and waits for region ap; cannot reach ap; " +
			"cannot reach eu at eu.example.com:4201, although eu.example.com:8101 responds; " +
			"keeps no logs for sa; af is not ready; is 35 s behind ap; claims of handles get 503: too few",
		{Upstreams: []routerUpstream{{"eu", "eu:8101", "is silent", 2, false}, {"ap", "ap:8101", "is silent", 2, false}}}: "cannot use eu at eu:8101, although that region is ready: it is silent",
		{Upstreams: []routerUpstream{{"eu", "eu:8101", "was silent", 0, false}}}:                                          "",
	} {
		got := Process{State: Ready}
		got.setProblems(append(p.selfReportedProblems(), all.networkProblems(topo, p)...))
		if got.StateReason != want || (got.State == Ready) != (want == "") {
			t.Errorf("the part is %s: got %q, want %q", got.State, got.StateReason, want)
		}
	}
}
