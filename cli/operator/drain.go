package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// drainTimeout bounds the wait for active requests to finish, and that for replication. It matches the router's own request timeout.
const drainTimeout = 75 * time.Second

// DrainCommand returns `pangea drain`.
func DrainCommand() *cli.Command {
	return &cli.Command{
		Name: "drain", Usage: "make all routers send a region's clients to other regions", ArgsUsage: "REGION",
		Description: "Before maintenance: active requests finish, and new ones go to the next region, which never\n" +
			"serves older data than a router's clients have seen. The command waits for the active\n" +
			"requests of one router at each address, and until the ready peers have the region's writes.\n" +
			"The region stores the drain, so it survives restarts. `drain -undo REGION` ends it.\n" +
			"Routers that do not respond are named in a warning, and learn of it from the region.",
		Flags:         []cli.Flag{&cli.BoolFlag{Name: "undo", Usage: "end the drain"}},
		Action:        terminal.WithTopology(runDrain),
		ShellComplete: terminal.CompleteRegion,
	}
}

func runDrain(ctx context.Context, c *cli.Command, topo *topology.Topology) error {
	if c.NArg() != 1 {
		return fmt.Errorf("name one region: %s", strings.Join(topo.RegionNames(), ", "))
	}
	region, err := topo.Region(c.Args().First())
	if err != nil {
		return err
	}
	all := routerSet{trust.NewUnproxiedClient(topo), topo.Regions}
	responding, err := all.filterResponding(ctx, c.Root().ErrWriter)
	if err != nil {
		return err
	}
	scope := ""
	if len(responding.regions) < len(all.regions) {
		scope = fmt.Sprintf(" in %d of %d routers", len(responding.regions), len(all.regions))
	}
	if c.Bool("undo") {
		tellRegion(ctx, c, topo, region, http.MethodDelete)
		if _, errs := responding.broadcast(ctx, http.MethodDelete, "/router/drain/"+region.Name); errors.Join(errs...) != nil {
			return fmt.Errorf("%s is still drained in some routers, so repeat the command: %w", region.Name, errors.Join(errs...))
		}
		fmt.Fprintf(c.Root().Writer, "%s is no longer drained%s: clients near it return as soon as it has what they have seen\n", region.Name, scope)
		return nil
	}
	if err := responding.drain(ctx, region.Name); err != nil {
		return err
	}
	tellRegion(ctx, c, topo, region, http.MethodPost)
	if err := responding.awaitDrained(ctx, c.Root().Writer, region.Name); err != nil {
		return err
	}
	if err := awaitReplicated(ctx, c.Root().Writer, all.client, region); err != nil {
		return err
	}
	fmt.Fprintf(c.Root().Writer, "%s is drained%s: nothing is under way to it. Undo with: pangea drain -undo %s\n", region.Name, scope, region.Name)
	return nil
}

// tellRegion stores the start or the end of a drain in the region, and waits for the next health check of the routers.
// That reaches routers that share an address or start later. A failure is only a warning, as the region may be down.
func tellRegion(ctx context.Context, c *cli.Command, topo *topology.Topology, r topology.Region, method string) {
	asking, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if _, err := request.Fetch(asking, trust.NewUnproxiedClient(topo), method, "http://"+r.HTTP, "/drain"); err != nil {
		fmt.Fprintf(c.Root().ErrWriter, "Warning: routers that restart or share an address will miss this change. Repeat the command when region-%s runs 0.4 or later, and responds: %v\n", r.Name, err)
		return
	}
	wait := 500 * time.Millisecond
	if topo.IsMultiHost() {
		wait += 3 * time.Second // the time between the health checks of an idle router
	}
	poll.Sleep(ctx, wait)
}

// routerSet sends administrative requests to the routers of the listed regions.
type routerSet struct {
	client  *http.Client
	regions []topology.Region
}

// filter returns the routers for whose index keep returns true.
func (r routerSet) filter(keep func(i int) bool) routerSet {
	some := routerSet{client: r.client}
	for i, region := range r.regions {
		if keep(i) {
			some.regions = append(some.regions, region)
		}
	}
	return some
}

// filterResponding returns the routers that respond, and warns of the others. It fails if none responds.
func (r routerSet) filterResponding(ctx context.Context, warnings io.Writer) (routerSet, error) {
	_, errs := r.broadcast(ctx, http.MethodGet, "/router/status")
	if !slices.Contains(errs, nil) {
		return r, fmt.Errorf("no router was changed, and `pangea status` shows what runs: %w", errors.Join(errs...))
	}
	return r.filter(func(i int) bool {
		silent := errors.Is(errs[i], errNoResponse)
		if silent {
			fmt.Fprintf(warnings, "Warning: %v. It learns of the change from the region when it is back, unless one of them is older than 0.4.\n", errs[i])
		}
		return !silent
	}), nil
}

// drain makes all routers stop sending new requests to the given region. If one router refuses, drain undoes the change
// in the others.
func (r routerSet) drain(ctx context.Context, region string) error {
	before, errs := r.broadcast(ctx, http.MethodGet, "/router/status")
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("the drain of %s was not begun: %w", region, err)
	}
	others := r.filter(func(i int) bool { return !before[i].forRegion(region).Drained })
	_, errs = others.broadcast(ctx, http.MethodPost, "/router/drain/"+region)
	refused := errors.Join(errs...)
	if refused == nil {
		return nil
	}
	drained := others.filter(func(i int) bool { return errs[i] == nil || errors.Is(errs[i], errNoResponse) })
	if _, errs := drained.broadcast(ctx, http.MethodDelete, "/router/drain/"+region); errors.Join(errs...) != nil {
		return errors.Join(fmt.Errorf("some routers have drained %s and some have not, repeat it or undo it: %w", region, refused), errors.Join(errs...))
	}
	return fmt.Errorf("the drain of %s is undone: %w", region, refused)
}

// routerStatus is the subset of the /router/status response that `pangea drain` needs.
type routerStatus struct {
	CurrentUpstreamRegion string         `json:"current"`
	Regions               []regionStatus `json:"regions"`
}

type regionStatus struct {
	Region         string `json:"region"`
	Drained        bool   `json:"drained"`
	ActiveRequests int    `json:"requests_under_way"`
}

func (s routerStatus) forRegion(region string) (found regionStatus) {
	for _, r := range s.Regions {
		if r.Region == region {
			found = r
		}
	}
	return found
}

// broadcast sends a request to all routers concurrently, and returns each router's response and error.
func (r routerSet) broadcast(ctx context.Context, method, path string) ([]routerStatus, []error) {
	responses, errs := make([]routerStatus, len(r.regions)), make([]error, len(r.regions))
	parallel.ForEach(r.regions, func(i int, region topology.Region) {
		responses[i], errs[i] = callRouter(ctx, r.client, region, method, path)
	})
	return responses, errs
}

var errNoResponse = errors.New("does not respond")

func callRouter(ctx context.Context, via *http.Client, r topology.Region, method, path string) (status routerStatus, err error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	err = request.CallJSON(ctx, via, method, "http://"+r.Router, path, &status)
	transport, problem := (*url.Error)(nil), (*request.Problem)(nil)
	switch {
	case errors.As(err, &transport):
		err = fmt.Errorf("router-%s %w: %w", r.Name, errNoResponse, transport.Err)
	case errors.As(err, &problem):
		err = fmt.Errorf("router-%s: %s", r.Name, problem.Detail)
	case err != nil:
		err = fmt.Errorf("router-%s: %w", r.Name, err)
	}
	return status, err
}
