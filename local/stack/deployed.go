package stack

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// remoteStatusTimeout bounds the status requests to servers on other machines, including DNS lookups and TLS handshakes
// across continents.
const remoteStatusTimeout = 8 * time.Second

// IsDeployedRemotely reports whether the regions run on other machines: topology.yaml names remote hosts, and Up has never
// started a region in this folder.
func (s *Stack) IsDeployedRemotely() bool { return s.topo.IsMultiHost() && !s.wasStartedLocally() }

// mayRunUnderSystemd reports whether a service manager, rather than `pangea up`, may be running the local processes.
func (s *Stack) mayRunUnderSystemd() bool {
	return !s.wasStartedLocally() && !slices.ContainsFunc(s.topo.Regions, func(r topology.Region) bool { return !r.HasExternalDatabase() })
}

func (s *Stack) wasStartedLocally() bool {
	return slices.ContainsFunc(s.topo.RegionNames(), func(name string) bool {
		_, err := os.Stat(s.LogFile("region-" + name))
		return err == nil
	})
}

// DatabaseIsLocalToRemoteHost reports whether the named region runs on another machine and has its database on
// localhost. That database cannot be reached from here.
func (s *Stack) DatabaseIsLocalToRemoteHost(name string) bool {
	r, _ := s.topo.Region(name)
	if u, err := url.Parse(r.DSN()); r.HasExternalDatabase() && (err != nil || !loopback.IsHost(u.Host)) {
		return false
	}
	host, _, _ := net.SplitHostPort(r.HTTP)
	own, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	return err != nil || own.Close() != nil
}

// fetchRemoteStatus fetches the status of the witness, the regions and the routers over HTTP.
func (s *Stack) fetchRemoteStatus(ctx context.Context) []ProcessStatus {
	ctx, cancel := context.WithTimeout(ctx, remoteStatusTimeout)
	defer cancel()
	via := trust.NewUnproxiedClient(s.topo)
	servers := slices.DeleteFunc(s.statusEndpoints(), func(p statusEndpoint) bool {
		return p.statusPath == routerStatusPath && s.topo.IsMultiHost() && loopback.IsHost(p.address) // A router on loopback is reachable only from its own machine.
	})
	all, read := make([]ProcessStatus, len(servers)), make([]*statusResponse, len(servers))
	parallel.ForEach(servers, func(i int, p statusEndpoint) { all[i], read[i] = p.fetchProcessStatus(ctx, via) })
	byName := statusResponses{}
	for i, p := range servers {
		byName[p.name] = read[i]
	}
	for i, p := range read {
		if p != nil {
			all[i].Indexes, all[i].Drained = p.Indexes, p.drainedRegions()
			all[i].setProblems(append(p.selfReportedProblems(), byName.networkProblems(s.topo, p)...))
		}
	}
	return all
}

// statusEndpoint describes where to fetch the status of a region, router or witness process. In a remote deployment, the
// process runs as the given systemd unit.
type statusEndpoint struct{ name, systemdUnit, address, statusPath string }

const regionStatusPath, routerStatusPath, witnessStatusPath = "/status", "/router/status", "/world"

func (s *Stack) statusEndpoints() (all []statusEndpoint) {
	if w := s.topo.Witness; w != nil {
		all = append(all, statusEndpoint{region.Witness, "pangea-witness", w.HTTP, witnessStatusPath})
	}
	for _, r := range s.topo.Regions {
		all = append(all, statusEndpoint{"region-" + r.Name, "pangea-region@" + r.Name, r.HTTP, regionStatusPath})
	}
	for _, r := range s.topo.Regions {
		all = append(all, statusEndpoint{"router-" + r.Name, "pangea-router@" + r.Name, r.Router, routerStatusPath})
	}
	return all
}

func (p statusEndpoint) fetchStatus(ctx context.Context, via *http.Client) (*statusResponse, error) {
	read := &statusResponse{}
	if err := request.GetJSON(ctx, via, "http://"+p.address, p.statusPath, read); err != nil {
		return nil, err
	}
	return read, nil
}

// fetchProcessStatus queries the server and returns a summary of its state, along with the raw response. The caller must fill in
// the summary's Problems. The response is nil if it could not be fetched.
func (p statusEndpoint) fetchProcessStatus(ctx context.Context, via *http.Client) (ProcessStatus, *statusResponse) {
	status := ProcessStatus{Name: p.name, Address: p.address, State: StateReady, LogLocation: "journalctl -u " + p.systemdUnit}
	read, err := p.fetchStatus(ctx, via)
	if err == nil && p.statusPath != regionStatusPath {
		_, err = request.Fetch(ctx, via, http.MethodGet, "http://"+p.address, "/readyz")
	}
	switch {
	case err != nil:
		status.State, status.StateReason = processStateFromError(err)
	case p.statusPath == regionStatusPath && !read.Ready:
		status.State, status.StateReason = StateNotReady, read.NotReadyReason
	case p.statusPath == routerStatusPath && read.CurrentUpstreamRegion != read.Region: // the router is bypassing its own region, for example because that region is drained
		status.StateReason = "sends its clients to " + read.CurrentUpstreamRegion
	}
	return status, read
}

// processStateFromError returns StateNotReady for an error response and StateDown for any other error, with the reason.
func processStateFromError(err error) (State, string) {
	if problem, ok := errors.AsType[*request.Problem](err); ok {
		return StateNotReady, problem.Detail
	}
	if transport, ok := errors.AsType[*url.Error](err); ok {
		err = transport.Err
	}
	return StateDown, err.Error()
}
