package local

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

	"github.com/pangea-db/pangea/internal/program"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

func worldCommand() *cli.Command {
	return program.WithUsageErrors(&cli.Command{
		Name: "world", Usage: "show the membership, and add or remove regions", HideHelpCommand: true,
		Commands: []*cli.Command{
			{
				Name: "show", Usage: "show which region owns which handles",
				Description: "Each region is asked at its own address. Exits with 1 if claims are refused in one.",
				Flags:       []cli.Flag{program.JSONFlag()},
				Action:      WithStack(showWorld),
			},
			{
				Name: "add", Usage: "add a region to topology.yaml, and start it", ArgsUsage: "NAME",
				Description: "The new region gets a copy of all data. The others serve meanwhile.",
				Flags: []cli.Flag{program.JSONFlag(), &cli.BoolFlag{
					Name: "empty", Usage: "delete the remaining data of a region that was force-removed by recover",
				}},
				Action: addRegion,
			},
			{
				Name: "remove", Usage: "mark a region as removed in topology.yaml, and decommission it", ArgsUsage: "NAME",
				Description: "The region exits when all others have its writes. Its data is kept, and `pangea world add` adds it again.",
				Flags:       []cli.Flag{program.JSONFlag()},
				Action:      removeRegion,
			},
			{
				Name: "replace", Usage: "give a region empty disks, and a copy of all data", ArgsUsage: "NAME",
				Description: "If it runs, the others get all its writes first.",
				Flags: []cli.Flag{program.JSONFlag(), &cli.BoolFlag{
					Name: "lost", Usage: "replace a stopped region, and accept the loss of its unreplicated writes",
				}},
				Action: replaceRegion,
			},
			{
				Name: "recover", Usage: "force-remove regions that are permanently lost", ArgsUsage: "NAME...",
				Description: "Use it when the remaining regions have no quorum for handles. They then elect owners without the\n" +
					"lost regions. If a lost region is still running, the claims and releases that it accepts are void.",
				Flags:  []cli.Flag{program.JSONFlag()},
				Action: forceRemoveLostRegions,
			},
		},
	})
}

// worldStatusTimeout bounds the total time for fetching /world from all regions.
const worldStatusTimeout = 5 * time.Second

func showWorld(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	ctx, cancel := context.WithTimeout(ctx, worldStatusTimeout)
	defer cancel()
	var responses []region.WorldStatus
	var troubles []error
	for _, r := range s.Topology().Regions {
		var w region.WorldStatus
		switch err := request.GetJSON(ctx, trust.NewUnproxiedClient(s.Topology()), "http://"+r.HTTP, "/world", &w); {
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
	t := newTable(out, "handles of", "shards", "owner", "since version")
	for _, home := range w.Homes {
		t.AppendRow(table.Row{home.Home, home.Shards, home.Owner, home.Term})
	}
	t.Render()
}
