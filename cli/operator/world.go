package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// ShowWorldCommand returns `pangea world show`.
func ShowWorldCommand() *cli.Command {
	return &cli.Command{
		Name: "show", Usage: "show which region owns which handles",
		Description: "Each region is asked at its own address. Exits with 1 if claims are refused in one.",
		Flags:       []cli.Flag{program.JSONFlag()},
		Action:      terminal.WithTopology(showWorld),
	}
}

// worldStatusTimeout bounds the total time for fetching /world from all regions.
const worldStatusTimeout = 5 * time.Second

func showWorld(ctx context.Context, c *cli.Command, topo *topology.Topology) error {
	ctx, cancel := context.WithTimeout(ctx, worldStatusTimeout)
	defer cancel()
	var responses []region.WorldStatus
	var troubles []error
	for _, r := range topo.Regions {
		var w region.WorldStatus
		switch err := request.GetJSON(ctx, trust.NewUnproxiedClient(topo), "http://"+r.HTTP, "/world", &w); {
		case err != nil:
			troubles = append(troubles, fmt.Errorf("%s does not respond: %w", r.Name, err))
			continue
		case !w.AcceptsClaims:
			troubles = append(troubles, fmt.Errorf("claims in %s get 503: %s", r.Name, w.RejectionReason))
		}
		responses = append(responses, w)
	}
	err := program.PrintResult(c, responses, func(out io.Writer) { printWorld(out, responses) })
	return errors.Join(append(troubles, err)...)
}

// printWorld prints the leader of each shard. It uses the newest response, because a partitioned region may be stale.
func printWorld(out io.Writer, responses []region.WorldStatus) {
	if len(responses) == 0 {
		return
	}
	w := slices.MaxFunc(responses, func(a, b region.WorldStatus) int { return int(a.AssignmentVersion) - int(b.AssignmentVersion) })
	if w.OwnersElected {
		fmt.Fprintf(out, "version %d, agreed on by %s\n", w.AssignmentVersion, strings.Join(w.Members, ", "))
	} else {
		fmt.Fprintln(out, "as in topology.yaml: regions agree once there are three, and all have started")
	}
	t := terminal.NewTable(out, "handles of", "shards", "owner", "since version")
	for _, home := range w.Homes {
		t.AppendRow(table.Row{home.Home, home.Shards, home.Owner, home.Term})
	}
	t.Render()
}
