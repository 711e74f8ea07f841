package local

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// drainedWithin bounds the wait for requests under way: a router's own bound of them.
const drainedWithin = 75 * time.Second

func drainCommand() *cli.Command {
	return &cli.Command{
		Name: "drain", Usage: "have all routers send the clients of a region elsewhere", ArgsUsage: "REGION",
		Description: "Before maintenance: requests under way finish, new ones go to the next region, which shows\n" +
			"clients no less than they have seen. It returns when nothing is under way any more.\n" +
			"A router that starts anew has forgotten it. `drain -undo REGION` ends it.",
		Flags:         []cli.Flag{&cli.BoolFlag{Name: "undo", Usage: "send them there again"}},
		Action:        WithStack(drain),
		ShellComplete: stack.Complete,
	}
}

func drain(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if c.NArg() != 1 {
		return fmt.Errorf("name one region: %s", strings.Join(s.Topology().Names(), ", "))
	}
	region, err := s.Topology().Region(c.Args().First())
	if err != nil {
		return err
	}
	out := c.Root().Writer
	if c.Bool("undo") {
		if _, err := askRouters(ctx, trust.Direct(s.Topology()), s.Topology().Regions, http.MethodDelete, "/router/drain/"+region.Name); err != nil {
			return err
		}
		fmt.Fprintf(out, "%s is no longer drained: clients near it return as soon as it has what they have seen\n", region.Name)
		return nil
	}
	if err := drainEverywhere(ctx, trust.Direct(s.Topology()), s.Topology().Regions, region.Name); err != nil {
		return err
	}
	if err := awaitDrained(ctx, c, s.Topology(), region.Name); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s is drained: nothing is under way to it. Undo with: pangea drain -undo %s\n", region.Name, region.Name)
	return nil
}

// drainEverywhere drains the region in all routers. If one refuses, it undoes what it has done.
func drainEverywhere(ctx context.Context, via *http.Client, routers []topology.Region, region string) error {
	before, err := askRouters(ctx, via, routers, http.MethodGet, "/router/status")
	if err != nil {
		return fmt.Errorf("the drain of %s was not begun: %w", region, err)
	}
	var others []topology.Region
	for i, r := range routers {
		if !before[i].of(region).Drained {
			others = append(others, r)
		}
	}
	drained, err := askRouters(ctx, via, others, http.MethodPost, "/router/drain/"+region)
	if err == nil {
		return nil
	}
	if _, undone := askRouters(ctx, via, others[:len(drained)], http.MethodDelete, "/router/drain/"+region); undone != nil {
		return errors.Join(fmt.Errorf("some routers have drained %s and some have not, repeat it or undo it: %w", region, err), undone)
	}
	return fmt.Errorf("the drain of %s is undone: %w", region, err)
}

func awaitDrained(ctx context.Context, c *cli.Command, topo *topology.Topology, region string) error {
	waiting, cancel := context.WithTimeout(ctx, drainedWithin)
	defer cancel()
	left, noted := 0, time.Now()
	err := poll.Until(waiting, 100*time.Millisecond, func() (bool, error) {
		n, err := underWay(waiting, topo, region)
		if err != nil || n == 0 {
			return true, err
		}
		left = n
		if time.Since(noted) > 2*time.Second {
			fmt.Fprintf(c.Root().Writer, "%d requests are under way to %s\n", left, region)
			noted = time.Now()
		}
		return false, nil
	})
	if err != nil && errors.Is(err, waiting.Err()) {
		return fmt.Errorf("%s is drained, and %d requests to it have not ended: %w", region, left, err)
	}
	return err
}

// underWay counts the requests of all routers to a region, and the routers that still send clients
// there because no other region has what they have seen.
func underWay(ctx context.Context, topo *topology.Topology, region string) (n int, err error) {
	answers, err := askRouters(ctx, trust.Direct(topo), topo.Regions, http.MethodGet, "/router/status")
	for _, status := range answers {
		if status.Current == region {
			n++
		}
		n += status.of(region).UnderWay
	}
	return n, err
}

// routerStatus has the members of /router/status that matter here.
type routerStatus struct {
	Current string         `json:"current"`
	Regions []regionStatus `json:"regions"`
}

type regionStatus struct {
	Region   string `json:"region"`
	Drained  bool   `json:"drained"`
	UnderWay int    `json:"requests_under_way"`
}

func (s routerStatus) of(region string) (found regionStatus) {
	for _, r := range s.Regions {
		if r.Region == region {
			found = r
		}
	}
	return found
}

// askRouters asks routers one by one until one fails.
func askRouters(ctx context.Context, via *http.Client, routers []topology.Region, method, path string) (answers []routerStatus, err error) {
	for _, r := range routers {
		status, err := askRouter(ctx, via, r, method, path)
		if err != nil {
			return answers, err
		}
		answers = append(answers, status)
	}
	return answers, nil
}

func askRouter(ctx context.Context, via *http.Client, r topology.Region, method, path string) (status routerStatus, err error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	err = request.Tell(ctx, via, method, "http://"+r.Router, path, &status)
	transport, problem := (*url.Error)(nil), (*request.Problem)(nil)
	switch {
	case errors.As(err, &transport):
		err = fmt.Errorf("router-%s does not answer, start it with `pangea up`, or with systemctl on its machine: %w", r.Name, err)
	case errors.As(err, &problem):
		err = fmt.Errorf("router-%s: %s", r.Name, problem.Detail)
	case err != nil:
		err = fmt.Errorf("router-%s: %w", r.Name, err)
	}
	return status, err
}
