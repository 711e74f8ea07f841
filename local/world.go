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
	return program.Strict(&cli.Command{
		Name: "world", Usage: "see what the regions have agreed on, and add or remove some", HideHelpCommand: true,
		Commands: []*cli.Command{
			{
				Name: "show", Usage: "show which region decides about which handles",
				Description: "Each region is asked at its own address. Exits with 1 if claims are refused in one.",
				Flags:       []cli.Flag{program.JSONFlag()},
				Action:      WithStack(showWorld),
			},
			{
				Name: "add", Usage: "add a region to topology.yaml, and start it", ArgsUsage: "NAME",
				Description: "The new region gets a copy of all data. The others serve meanwhile.",
				Flags: []cli.Flag{program.JSONFlag(), &cli.BoolFlag{
					Name: "empty", Usage: "delete what is left of the data of a region that was given up by recover",
				}},
				Action: addRegion,
			},
			{
				Name: "remove", Usage: "mark a region as removed in topology.yaml, and end it", ArgsUsage: "NAME",
				Description: "It ends when all others have its writes. Its data stays on the disk, and `pangea world add` puts it back.",
				Flags:       []cli.Flag{program.JSONFlag()},
				Action:      removeRegion,
			},
			{
				Name: "replace", Usage: "give a region empty disks, and a copy of all data", ArgsUsage: "NAME",
				Description: "If it runs, the others get all its writes first.",
				Flags: []cli.Flag{program.JSONFlag(), &cli.BoolFlag{
					Name: "lost", Usage: "the region does not run, and what only it has may be deleted",
				}},
				Action: replaceRegion,
			},
			{
				Name: "recover", Usage: "go on without regions that are lost for good", ArgsUsage: "NAME...",
				Description: "For when too few regions are left to decide about handles: those in topology.yaml then decide\n" +
					"without the lost ones. If one of these is alive after all, what it decides meanwhile does not count.",
				Flags:  []cli.Flag{program.JSONFlag()},
				Action: recoverWorld,
			},
		},
	})
}

// askedFor bounds the question to one region.
const askedFor = 5 * time.Second

func showWorld(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	ctx, cancel := context.WithTimeout(ctx, askedFor)
	defer cancel()
	var answers []region.WorldStatus
	var troubles []error
	for _, r := range s.Topology().Regions {
		var w region.WorldStatus
		switch err := request.Page(ctx, trust.Direct(s.Topology()), "http://"+r.HTTP, "/world", &w); {
		case err != nil:
			troubles = append(troubles, fmt.Errorf("%s does not answer: %w", r.Name, err))
			continue
		case !w.Decides:
			troubles = append(troubles, fmt.Errorf("claims in %s get 503: %s", r.Name, w.Reason))
		}
		answers = append(answers, w)
	}
	err := program.Show(c, answers, func(out io.Writer) { printWorld(out, answers) })
	return errors.Join(append(troubles, err)...)
}

// printWorld shows the latest answer: a region that was cut off may not know it.
func printWorld(out io.Writer, answers []region.WorldStatus) {
	if len(answers) == 0 {
		return
	}
	w := slices.MaxFunc(answers, func(a, b region.WorldStatus) int { return int(a.Version) - int(b.Version) })
	if w.Agreed {
		fmt.Fprintf(out, "version %d, agreed on by %s\n", w.Version, strings.Join(w.Members, ", "))
	} else {
		fmt.Fprintln(out, "as in topology.yaml: regions agree once there are three, and all have started")
	}
	t := table.NewWriter()
	t.SetOutputMirror(out)
	t.SetStyle(table.StyleLight)
	t.AppendHeader(table.Row{"handles of", "shards", "are decided by", "since version"})
	for _, home := range w.Homes {
		t.AppendRow(table.Row{home.Home, home.Shards, home.Owner, home.Term})
	}
	t.Render()
}
