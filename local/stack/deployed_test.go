package stack

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// A world that Up has started on other addresses than loopback is still that of this folder.
func TestDeployed(t *testing.T) {
	for name, c := range map[string]struct {
		host          string
		started, want bool
	}{
		"on loopback":       {"127.0.0.1", false, false},
		"on other machines": {"eu.example.com", false, true},
		"started here":      {"eu.example.com", true, false},
	} {
		root := t.TempDir()
		world := strings.ReplaceAll(`regions: [{name: eu, http: "HOST:8101", nats: "HOST:4201"}]`, "HOST", c.host)
		if err := os.WriteFile(filepath.Join(root, "topology.yaml"), []byte(world), 0o644); err != nil {
			t.Fatal(err)
		}
		s, err := Open(root)
		if err == nil && c.started {
			err = os.MkdirAll(s.LogFile("region-eu"), 0o755)
		}
		if err != nil {
			t.Fatal(err)
		}
		if s.IsDeployedRemotely() != c.want {
			t.Errorf("%s: deployed is %v", name, !c.want)
		}
	}
}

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
		got := ProcessStatus{State: StateReady}
		got.setProblems(append(p.selfReportedProblems(), all.networkProblems(topo, p)...))
		if got.StateReason != want || (got.State == StateReady) != (want == "") {
			t.Errorf("the part is %s: got %q, want %q", got.State, got.StateReason, want)
		}
	}
}
