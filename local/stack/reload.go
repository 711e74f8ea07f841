package stack

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// reloadTimeout bounds how long a running process may take to apply a changed topology.yaml.
const reloadTimeout = 30 * time.Second

// reloadProcess makes the running process p apply the current topology.yaml. previous holds its old reloadable settings.
func (s *Stack) reloadProcess(ctx context.Context, p processSpec, previous map[string]string, report ProgressFunc) error {
	report(p.name, "applying the changed topology.yaml")
	ctx, cancel := context.WithTimeout(ctx, reloadTimeout)
	defer cancel()
	if err := p.reload(ctx, previous); err != nil {
		return fmt.Errorf("%s has not applied the changed topology.yaml; its log is %s: %w", p.name, s.LogFile(p.name), err)
	}
	report(p.name, ProgressReady)
	return s.saveSettings(p)
}

// sighupReloader returns a function that makes a process reload its configuration. The function sends SIGHUP, and then
// polls the process's status until isApplied returns true.
func sighupReloader[Page any](s *Stack, processName, address, path string, isApplied func(Page) bool) func(context.Context, map[string]string) error {
	return func(ctx context.Context, _ map[string]string) error {
		if err := process.Signal(s.pidFile(processName), syscall.SIGHUP); err != nil {
			return err
		}
		return poll.Until(ctx, 50*time.Millisecond, func() (bool, error) {
			var page Page
			err := request.GetJSON(ctx, trust.NewUnproxiedClient(s.topo), "http://"+address, path, &page)
			return err == nil && isApplied(page), nil
		})
	}
}

func (s *Stack) regionOrWitnessReloader(processName, address string) func(context.Context, map[string]string) error {
	return sighupReloader(s, processName, address, "/world", func(w region.WorldStatus) bool { return w.TopologyDigest == s.topo.World().Digest })
}

func (s *Stack) routerReloader(r topology.Region) func(context.Context, map[string]string) error {
	type routerStatus struct{ Regions []struct{ Region string } }
	return sighupReloader(s, "router-"+r.Name, r.Router, "/router/status", func(status routerStatus) bool {
		var names []string
		for _, r := range status.Regions {
			names = append(names, r.Region)
		}
		return slices.Equal(slices.Sorted(slices.Values(names)), slices.Sorted(slices.Values(s.topo.RegionNames())))
	})
}

// updateLinks creates, recreates or removes the toxiproxy links whose settings have changed in topology.yaml. Unchanged
// links keep their injected faults.
func (s *Stack) updateLinks(ctx context.Context, previous map[string]string) error {
	var changed []string
	now := s.linkSettings()
	for name, settings := range previous {
		if now[name] != settings {
			changed = append(changed, name)
		}
	}
	network := links.Open(s.topo)
	if err := network.RemoveLinks(ctx, changed); err != nil {
		return err
	}
	return network.EnsureLinks(ctx)
}

func (s *Stack) linkSettings() map[string]string {
	settings := map[string]string{}
	for _, l := range s.topo.AllLinks() {
		settings[l.Name()] = fmt.Sprint(l.Listen, " ", l.Upstream, " ", s.topo.RoundTripTime(l.Dialer, l.Target), " ", s.topo.Jitter)
	}
	return settings
}
