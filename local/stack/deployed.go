package stack

import (
	"net"
	"net/url"
	"os"
	"slices"

	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/region/topology"
)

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
