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

// part is one process of the stack.
type part struct {
	name      string
	addresses []string // that it listens on
	settings  settings

	// command does what must precede a start and returns the program to run. It
	// reports what takes long.
	command func(ctx context.Context, report func(note string)) (*exec.Cmd, error)
	// ready returns nil once the part serves. It changes nothing.
	ready func(ctx context.Context) error
	// settle, unless nil, completes the start of a part that is ready. It may be repeated.
	settle func(ctx context.Context) error
	// awaited, unless nil, reports whether the part is of no use before it has settled.
	awaited func() bool
	// follow, unless nil, has the live part apply a change of what it follows. was is what it followed before.
	follow func(ctx context.Context, was map[string]string) error
}

// layOut makes the rows of parts that start together.
func (s *Stack) layOut() [][]part {
	var ground, regions, routers []part
	for _, r := range s.topo.Regions {
		if !r.External() {
			ground = append(ground, s.postgresPart(r))
		}
		regions = append(regions, s.regionPart(r))
		routers = append(routers, s.routerPart(r))
	}
	if len(s.topo.Links.Listeners) > 0 {
		ground = append(ground, s.toxiproxyPart())
	}
	if s.topo.Witness != nil {
		ground = append(ground, s.witnessPart())
	}
	return [][]part{ground, regions, routers}
}

func (s *Stack) postgresPart(r topology.Region) part {
	cluster := func() *postgres.Cluster { return s.cluster(r, postgres.Binaries{}) } // the first start places its data
	return part{
		name:      "postgres-" + r.Name,
		addresses: []string{r.Postgres},
		settings:  settings{fixed: r.Postgres},
		command: func(ctx context.Context, report func(string)) (*exec.Cmd, error) {
			return s.postmaster(ctx, r, report)
		},
		ready:   func(ctx context.Context) error { return cluster().Ready(ctx) },
		settle:  func(ctx context.Context) error { return cluster().AllowReports(ctx) },
		awaited: func() bool { return !cluster().Exists() },
	}
}

// postmaster prepares the region's cluster, whatever that takes.
func (s *Stack) postmaster(ctx context.Context, r topology.Region, report func(string)) (*exec.Cmd, error) {
	s.installing.Lock()
	bin, err := postgres.Ensure(ctx, report)
	if err == nil {
		err = s.placeData(ctx, report)
	}
	s.installing.Unlock()
	if err != nil {
		return nil, err
	}
	cluster := s.cluster(r, bin)
	cluster.From(s.Template)
	if err := cluster.Prepare(ctx); err != nil {
		return nil, err
	}
	return cluster.Command(), nil
}

func (s *Stack) placeData(ctx context.Context, report func(string)) error {
	_, err := postgres.Place(ctx, s.state("postgres"), report)
	return err
}

// cluster is the region's, in the place where its data is or will be. To ask or
// to stop it, it needs no binaries.
func (s *Stack) cluster(r topology.Region, bin postgres.Binaries) *postgres.Cluster {
	dir := filepath.Join(s.clusters(), r.Name)
	if _, err := os.Stat(s.diskOf(r.Name)); err == nil {
		dir = filepath.Join(s.diskOf(r.Name), "data")
	}
	return postgres.New(dir, r.Postgres, bin)
}

// clusters is the directory of all clusters.
func (s *Stack) clusters() string { return postgres.Home(s.state("postgres")) }

func (s *Stack) toxiproxyPart() part {
	api := s.topo.Links.API
	host, port, _ := net.SplitHostPort(api) // a bad address ends the part, with a line in its log
	addresses := []string{api}
	for _, link := range s.topo.AllLinks() {
		addresses = append(addresses, link.Listen)
	}
	return part{
		name:      "toxiproxy",
		addresses: addresses,
		settings:  settings{api, s.linkSettings()},
		command: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			cmd, err := s.Program(ctx, "toxiproxy-server", "-host", host, "-port", port)
			if err == nil {
				cmd.Env = append(cmd.Env, "LOG_LEVEL=info")
			}
			return cmd, err
		},
		ready:   answers("http://" + api + "/version"),
		settle:  links.Open(s.topo).Lay,
		awaited: func() bool { return true },
		follow:  s.layChanged,
	}
}

func (s *Stack) regionPart(r topology.Region) part {
	return part{
		name:      "region-" + r.Name,
		addresses: slices.DeleteFunc([]string{r.HTTP, r.NATS, r.Monitor}, func(a string) bool { return a == "" }), // beside a NATS cluster
		settings:  regionSettings(r, *s.topo),
		command: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			args := []string{"-region", r.Name, "-topology", s.topologyFile(), "-data", s.state(r.Name), "-clock-skew-file", s.skewFile(r.Name)}
			if r.External() { // topology.yaml says where it is, and its password stays out of the list of processes
				cmd, err := s.regionProgram(ctx, r.Name, args...)
				if err == nil {
					cmd.Env = s.shared(os.Environ())
				}
				return cmd, err
			}
			return s.regionProgram(ctx, r.Name, append(args, "-postgres", s.cluster(r, postgres.Binaries{}).DSN(postgres.User))...)
		},
		ready:  answers("http://" + r.HTTP + "/readyz"),
		follow: s.reloadWorld("region-"+r.Name, r.HTTP),
	}
}

func (s *Stack) witnessPart() part {
	at := *s.topo.Witness
	return part{
		name:      region.Witness,
		addresses: []string{at.HTTP, at.NATS},
		settings:  settings{withSecurity(at, s.topo), whole(others(*s.topo))},
		command: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			return s.Program(ctx, "witness", "-topology", s.topologyFile(), "-data", s.state(region.Witness))
		},
		ready:  answers("http://" + at.HTTP + "/readyz"),
		follow: s.reloadWorld(region.Witness, at.HTTP),
	}
}

// routerPart is ready when a request gets through to a region that serves.
func (s *Stack) routerPart(r topology.Region) part {
	return part{
		name:      "router-" + r.Name,
		addresses: []string{r.Router},
		settings:  routerSettings(r, *s.topo),
		command: func(ctx context.Context, _ func(string)) (*exec.Cmd, error) {
			return s.Program(ctx, "router", "-region", r.Name, "-topology", s.topologyFile(), "-console-faults", s.state("bin", "chaos"))
		},
		ready:  answers("http://" + r.Router + "/readyz"),
		follow: s.reloadRouter(r),
	}
}

func (s *Stack) topologyFile() string { return filepath.Join(s.root, "topology.yaml") }
