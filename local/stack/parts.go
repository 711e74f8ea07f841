package stack

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// processSpec describes how to start, check and reload one process of the stack.
type processSpec struct {
	name            string
	listenAddresses []string // the addresses that the process listens on
	settings        processSettings

	// prepareCommand does any setup that the process needs, and returns the command that starts it. It calls report with a
	// progress message before slow steps.
	prepareCommand func(ctx context.Context, report func(note string)) (*exec.Cmd, error)
	// checkReady returns nil if the process is ready. It has no side effects.
	checkReady func(ctx context.Context) error
	// postStart, if not nil, completes the setup of the process once it is ready. It is idempotent.
	postStart func(ctx context.Context) error
	// needsPostStart, if not nil, reports whether the process is unusable until postStart has run.
	needsPostStart func() bool
	// reload, if not nil, makes the running process apply its new reloadable settings. previous holds the old ones.
	reload func(ctx context.Context, previous map[string]string) error
}

// planStartupStages groups the processes into stages that start in order: databases, toxiproxy and the witness; then
// regions; then routers.
func (s *Stack) planStartupStages() [][]processSpec {
	var ground, regions, routers []processSpec
	for _, r := range s.topo.Regions {
		if !r.HasExternalDatabase() {
			ground = append(ground, s.postgresProcess(r))
		}
		regions = append(regions, s.regionProcess(r))
		routers = append(routers, s.routerProcess(r))
	}
	if len(s.topo.Links.Listeners) > 0 {
		ground = append(ground, s.toxiproxyProcess())
	}
	if s.topo.Witness != nil {
		ground = append(ground, s.witnessProcess())
	}
	return [][]processSpec{ground, regions, routers}
}

func (s *Stack) postgresProcess(r topology.Region) processSpec {
	cluster := func() *postgres.Cluster { return s.postgresCluster(r, postgres.Binaries{}) } // resolved on each call: the first start may relocate the data
	return processSpec{
		name:            "postgres-" + r.Name,
		listenAddresses: []string{r.Postgres},
		settings:        processSettings{requiringRestart: r.Postgres},
		prepareCommand: func(ctx context.Context, report func(string)) (*exec.Cmd, error) {
			return s.postmasterCommand(ctx, r, report)
		},
		checkReady:     func(ctx context.Context) error { return cluster().Ready(ctx) },
		postStart:      func(ctx context.Context) error { return cluster().CreateReportRole(ctx) },
		needsPostStart: func() bool { return !cluster().Exists() },
	}
}

// postmasterCommand installs Postgres and initializes the region's cluster if necessary, and returns the command that
// runs it.
func (s *Stack) postmasterCommand(ctx context.Context, r topology.Region, report func(string)) (*exec.Cmd, error) {
	s.postgresInstallMu.Lock()
	bin, err := postgres.EnsureInstalled(ctx, report)
	if err == nil {
		_, err = postgres.PrepareDataRoot(ctx, s.statePath("postgres"), report)
	}
	s.postgresInstallMu.Unlock()
	if err != nil {
		return nil, err
	}
	cluster := s.postgresCluster(r, bin)
	cluster.SetTemplate(s.PostgresTemplateDir)
	if err := cluster.PrepareStart(ctx); err != nil {
		return nil, err
	}
	return cluster.ServerCommand(), nil
}

// postgresCluster returns the region's Postgres cluster, whose data directory may not exist yet. The binaries in bin are needed
// only to start the cluster; other callers may pass the zero value.
func (s *Stack) postgresCluster(r topology.Region, bin postgres.Binaries) *postgres.Cluster {
	dir := filepath.Join(s.postgresDataRoot(), r.Name)
	if _, err := os.Stat(s.tmpfsMountPoint(r.Name)); err == nil {
		dir = filepath.Join(s.tmpfsMountPoint(r.Name), "data")
	}
	return postgres.New(dir, r.Postgres, bin)
}

// postgresDataRoot returns the parent directory of all Postgres data directories.
func (s *Stack) postgresDataRoot() string { return postgres.ResolveDataRoot(s.statePath("postgres")) }

func (s *Stack) toxiproxyProcess() processSpec {
	api := s.topo.Links.ToxiproxyAPI
	host, port, _ := net.SplitHostPort(api) // with an invalid address, toxiproxy logs an error and exits
	addresses := []string{api}
	for _, link := range s.topo.AllLinks() {
		addresses = append(addresses, link.Listen)
	}
	return processSpec{
		name:            "toxiproxy",
		listenAddresses: addresses,
		settings:        processSettings{api, s.linkSettings()},
		prepareCommand: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			cmd, err := s.ProgramCommand(ctx, "toxiproxy-server", "-host", host, "-port", port)
			if err == nil {
				cmd.Env = append(cmd.Env, "LOG_LEVEL=info")
			}
			return cmd, err
		},
		checkReady:     httpProbe("http://" + api + "/version"),
		postStart:      links.Open(s.topo).EnsureLinks,
		needsPostStart: func() bool { return true },
		reload:         s.updateLinks,
	}
}

func (s *Stack) regionProcess(r topology.Region) processSpec {
	return processSpec{
		name:            "region-" + r.Name,
		listenAddresses: slices.DeleteFunc([]string{r.HTTP, r.NATS, r.NATSMonitor}, func(a string) bool { return a == "" }), // the NATS addresses are empty with an external cluster
		settings:        regionSettings(r, *s.topo),
		prepareCommand: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			args := []string{"-region", r.Name, "-topology", s.topologyFile(), "-data", s.statePath(r.Name), "-clock-skew-file", s.clockSkewFile(r.Name)}
			if r.HasExternalDatabase() { // the region reads the DSN from topology.yaml, so ps does not show the password
				cmd, err := s.regionCommand(ctx, r.Name, args...)
				if err == nil {
					cmd.Env = s.withGoRuntimeDefaults(withStackSettings(os.Environ()))
				}
				return cmd, err
			}
			return s.regionCommand(ctx, r.Name, append(args, "-postgres", s.postgresCluster(r, postgres.Binaries{}).DSN(postgres.User))...)
		},
		checkReady: httpProbe("http://" + r.HTTP + "/readyz"),
		reload:     s.regionOrWitnessReloader("region-"+r.Name, r.HTTP),
	}
}

func (s *Stack) witnessProcess() processSpec {
	at := *s.topo.Witness
	return processSpec{
		name:            region.Witness,
		listenAddresses: []string{at.HTTP, at.NATS},
		settings:        processSettings{withTLSSettings(at, s.topo), topologyAsReloadableSetting(topologySubsetForPeering(*s.topo))},
		prepareCommand: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			return s.ProgramCommand(ctx, "witness", "-topology", s.topologyFile(), "-data", s.statePath(region.Witness))
		},
		checkReady: httpProbe("http://" + at.HTTP + "/readyz"),
		reload:     s.regionOrWitnessReloader(region.Witness, at.HTTP),
	}
}

// routerProcess describes the router process of region r. A router is ready once it can reach a ready region.
func (s *Stack) routerProcess(r topology.Region) processSpec {
	return processSpec{
		name:            "router-" + r.Name,
		listenAddresses: []string{r.Router},
		settings:        routerSettings(r, *s.topo),
		prepareCommand: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			return s.ProgramCommand(ctx, "router", "-region", r.Name, "-topology", s.topologyFile(), "-console-faults", s.statePath("bin", "chaos"))
		},
		checkReady: httpProbe("http://" + r.Router + "/readyz"),
		reload:     s.routerReloader(r),
	}
}

func (s *Stack) topologyFile() string { return filepath.Join(s.rootDir, "topology.yaml") }
