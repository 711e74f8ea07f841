package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/compose"
	"github.com/pangea-db/pangea/local/running"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
)

// ComposeCommands returns the subcommands of `pangea compose`.
func ComposeCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name:  "up",
			Usage: "build and start everything in containers, and wait until all of it is healthy",
			Description: "Needs Docker with Compose, and uses the ports of the local stack. May be repeated:\n" +
				"dead containers are restarted with their data. COMPOSE_PROFILES= leaves Grafana out.",
			Action: WithStack(composeUp),
		},
		{
			Name:   "down",
			Usage:  "stop and remove the containers; data is kept",
			Flags:  []cli.Flag{&cli.BoolFlag{Name: "v", Usage: "delete the data too"}},
			Action: WithStack(composeDown),
		},
	}
}

func composeUp(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	begun := time.Now()
	if running.AnyAlive(s) {
		return errors.New("the local stack is up, and containers need its ports: stop it with `pangea down`, its data is kept")
	}
	containers, err := compose.Open(c.String("root"))
	if err != nil {
		return err
	}
	if err := containers.Up(ctx, c.Root().Writer, os.Stderr); err != nil {
		return err
	}
	fmt.Fprintf(c.Root().Writer, "Pangea is up in containers after %.1fs.\n", time.Since(begun).Seconds())
	printComposeWelcome(c.Root().Writer, s.Topology())
	return nil
}

func composeDown(ctx context.Context, c *cli.Command, _ *stack.Stack) error {
	containers, err := compose.Open(c.String("root"))
	if err != nil {
		return err
	}
	if err := containers.Down(ctx, c.Bool("v"), c.Root().Writer, os.Stderr); err != nil {
		return err
	}
	if c.Bool("v") {
		fmt.Fprintln(c.Root().Writer, "Pangea is down; all data is deleted.")
		return nil
	}
	fmt.Fprintln(c.Root().Writer, "Pangea is down. Its data is kept: `pangea compose up` goes on from here.")
	return nil
}

func printComposeWelcome(out io.Writer, topo *topology.Topology) {
	first := topo.Regions[0]
	fmt.Fprintf(out, `%s
Watch: http://127.0.0.1:8080/console
Prometheus is on http://127.0.0.1:9090, Grafana on http://127.0.0.1:3000.
Try:
  curl -X POST http://%s/counter/a/incr
  pangea chaos status
  pangea gen run -rate 500 -duration 10s
  pangea verify
  docker compose -f compose/compose.yaml ps
`, renderAddressTable(topo), first.Router)
}
