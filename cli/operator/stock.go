package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

const stockHelp = `Shows how many units are left, how many of them each region can sell, and how many are
frozen. Without a key it lists the stocks that have frozen units.

Units are frozen if a region may have sold them and lost the record of it, as after a
restore. Nobody sells them until you have counted and released them.

  pangea stock                      what is frozen?
  pangea stock lamp chair
  pangea stock release lamp 7       7 of the frozen lamps are really there
  pangea stock release --all        your own records show that no sale was lost`

// StockCommand returns `pangea stock`.
func StockCommand() *cli.Command {
	command := program.WithUsageErrors(&cli.Command{
		Name: "stock", Usage: "show stocks, and release their frozen units", ArgsUsage: "[KEY]...", Description: stockHelp,
		Flags:           []cli.Flag{program.JSONFlag()},
		HideHelpCommand: true, // "help" may be the key of a stock record, so it must not be a subcommand
		Commands: []*cli.Command{
			{
				Name: "show", Usage: "the same as without a command, also for the keys show, release and freeze", ArgsUsage: "[KEY]...",
				HideHelpCommand: true, Action: terminal.WithTopology(showStocks),
			},
			{
				Name: "release", Usage: "put N of the frozen units on sale, and drop the other frozen ones", ArgsUsage: "KEY N | --all",
				Flags: []cli.Flag{
					&cli.BoolFlag{Name: "all", Usage: "put all frozen units of all stocks on sale; the units of any lost sale are then sold twice"},
					&cli.BoolFlag{Name: "ignore-lost-writes", Usage: "with --all, release even if a region reports lost writes"},
				},
				Description: "N is the frozen units less the sales that were lost, and may be 0. If you count the shelf instead,\n" +
					"subtract the units that are sold or on sale. All regions must be reachable. A release cannot be undone.",
				HideHelpCommand: true, Action: terminal.WithTopology(releaseStock),
			},
			{
				Name: "freeze", Usage: "freeze a region's share of every stock", ArgsUsage: "REGION",
				Description: "For a region whose files or machine were restored from a copy, and which has not noticed that.\n" +
					"It then sells only units that other regions transfer to it. Each stock of which it had units needs a release.",
				Action: terminal.WithTopology(freezeStock), ShellComplete: terminal.CompleteRegion,
			},
		},
	})
	command.Action = terminal.WithTopology(showStocks)
	return command
}

func releaseStock(ctx context.Context, c *cli.Command, topo *topology.Topology) error {
	if c.Bool("all") {
		return releaseAllStocks(ctx, c, topo)
	}
	key := c.Args().First()
	n, err := strconv.ParseInt(c.Args().Get(1), 10, 64)
	if c.NArg() != 2 || err != nil || n < 0 || n > region.MaxStockUnitsPerWrite {
		return errors.New("name a key, and how many of its frozen units are really there, as in `pangea stock release lamp 7`; that may be 0")
	}
	shop := newStockClient(topo, program.ProgressWriter(c))
	releaser := shop.regionsForKey(key)[:1]
	before, err := shop.read(ctx, releaser, key)
	switch {
	case err != nil:
		return fmt.Errorf("nothing was released: %w", err)
	case before.FrozenUnits == 0:
		return fmt.Errorf("no unit of %q is frozen: `pangea stock` lists the stocks that have some", key)
	}
	response, err := shop.send(ctx, releaser, request.ReleaseFrozenStock(key, n))
	if err != nil {
		return stockWriteError(err, "released")
	}
	done := struct {
		Key      string `json:"key"`
		Released int64  `json:"released"`
		Dropped  int64  `json:"dropped"`
		Left     int64  `json:"left"`
	}{key, n, max(0, before.FrozenUnits-n), response.Left}
	return program.PrintResult(c, done, func(w io.Writer) {
		fmt.Fprintf(w, "%q: %d released, %d dropped, %d on sale\n", key, n, done.Dropped, done.Left)
	})
}

func freezeStock(ctx context.Context, c *cli.Command, topo *topology.Topology) error {
	if c.NArg() != 1 {
		return fmt.Errorf("name one region: %s", strings.Join(topo.RegionNames(), ", "))
	}
	r, err := topo.Region(c.Args().First())
	if err != nil {
		return err
	}
	if _, err := newStockClient(topo, program.ProgressWriter(c)).send(ctx, []string{r.Name}, request.FreezeStock(r.Name)); err != nil {
		return stockWriteError(err, "frozen")
	}
	return program.PrintResult(c, map[string]string{"frozen": r.Name}, func(w io.Writer) {
		fmt.Fprintf(w, "the units that %s had are frozen: `pangea stock` lists them in a few seconds, when the others have received the change\n", r.Name)
	})
}

// stockWriteError wraps err with a message that says whether the write certainly failed or may have taken effect.
func stockWriteError(err error, pastTenseVerb string) error {
	p, responded := errors.AsType[*request.Problem](err)
	refused := responded && !p.Foreign() && !slices.Contains([]int{http.StatusInternalServerError, http.StatusGatewayTimeout}, p.Status)
	if dial, ok := errors.AsType[*net.OpError](err); refused || ok && dial.Op == "dial" {
		return fmt.Errorf("nothing was %s: %w", pastTenseVerb, err)
	}
	return fmt.Errorf("the units may have been %s, see `pangea stock`: %w", pastTenseVerb, err)
}
