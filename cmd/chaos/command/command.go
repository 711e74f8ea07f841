// Package command implements `pangea chaos`, which injects faults into the local stack and heals them.
package command

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/chaos/script"
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/local/running"
	"github.com/pangea-db/pangea/local/stack"
)

const description = `Faults last until they are healed; every command may be repeated.

Links, of two regions, of one way ('us>eu' is us's data on its way to eu), or of one region:
  pangea chaos partition us eu            neither reaches the other; connections are refused
  pangea chaos partition eu               eu is cut off from all others
  pangea chaos partition 'us>eu' -mode blackhole    connections stay open, bytes are dropped
  pangea chaos latency us eu 300ms -jitter 50ms     sets a round trip
  pangea chaos bandwidth us eu 512KB/s    limits the rate of each connection
Clocks:
  pangea chaos skew eu -200ms             eu's clock is 200 ms behind, also after a kill
Commits of a region's database, until it is healed or its Postgres starts again:
  pangea chaos stall eu                   nothing is committed; reads go on
  pangea chaos stall eu -mode answer      commits are durable, but not acknowledged
  pangea chaos stall eu -mode slow        each commit takes 100 ms more
pangea chaos heal, heal us eu, heal eu: undo all of these, and wait up to 5 s for regions to reconnect.

Parts: eu is its region's process; postgres-eu, router-eu, toxiproxy:
  pangea chaos kill eu                    kill -9
  pangea chaos pause postgres-eu          kill -STOP: it accepts connections and does not respond
  pangea chaos destroy eu                 the loss of a region with its disks
  pangea chaos start eu                   start or resume it, with its Postgres; after a destroy it
                                          gets its data from its peers
  pangea chaos start eu -now              does not wait until it serves

Disks of a region, its database and its stream:
  pangea chaos save eu                    makes a point-in-time copy of both
  pangea chaos restore eu                 restores the database while the region runs
  pangea chaos restore eu -machine        restores both, and restarts the region
  pangea chaos harm eu -mode cut          the stream loses its last bytes: delete, cut, garble, old (as saved)
  pangea chaos swap eu ../old/region      runs the region with another build; without one, with its own again

Scenarios are files of such commands and their times:
  pangea chaos await eu joins             waits up to 10 s for a state: ready, unready, joins
                                          (installs a snapshot), salvages (replays its own log), behind
  pangea chaos play chaos/scenarios/lost-region.txt
  pangea chaos status                     shows regions and links
  pangea chaos lay                        creates missing links in toxiproxy, as up does

It also works on a stack that "pangea compose up" started, apart from commits, disks and start -now.`

// New returns the chaos command.
func New() *cli.Command {
	root := &cli.Command{
		Name: "chaos", Usage: "inject faults into the running stack, and heal them", Description: description,
		UsageText: "chaos VERB [WORDS] [FLAGS]",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "root", Usage: "`DIR` with topology.yaml, where the stack runs", Value: "."},
			&cli.BoolFlag{Name: "named-hosts", Usage: "use process names as host names, such as toxiproxy or links-us, as in containers", Sources: cli.EnvVars("PANGEA_NAMED_HOSTS")},
		},
		Commands: append(script.Commands(openWorld, runAction), playCommand(), statusCommand(), createLinksCommand()),
	}
	for _, c := range root.Commands {
		c.ShellComplete = stack.PrintShellCompletions
	}
	return script.WithShortUsageErrors(root)
}

// runAction runs act, and prints its effect and the command that heals it.
func runAction(ctx context.Context, c *cli.Command, act chaos.Action) error {
	if err := act.Do(ctx); err != nil {
		return err
	}
	if c.Name == "heal" { // A scenario does not wait, because it keeps to its timeline.
		w, err := openWorld(ctx, c)
		if err != nil {
			return err
		}
		w.AwaitReconnection(ctx)
	}
	line := act.EffectDescription
	if act.Fault != nil {
		line += ". Heal with: pangea chaos " + act.Fault.HealCommand
	}
	fmt.Fprintln(c.Root().Writer, line)
	return nil
}

func playCommand() *cli.Command {
	return &cli.Command{
		Name: "play", Usage: "play a scenario, and undo its faults", UsageText: "chaos play FILE",
		Description: "The file is checked before its first line runs. Ctrl-C stops it and undoes its faults; a second\n" +
			"Ctrl-C stops that too. chaos/scenarios has examples.",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "dry-run", Usage: "only validate the file and print its timeline"},
			&cli.FloatFlag{Name: "speed", Usage: "`TIMES` as fast as written", Value: 1},
		},
		Action: actionWithWorld(1, "name one file, such as chaos/scenarios/lost-region.txt", func(ctx context.Context, c *cli.Command, w *chaos.World) error {
			scenario, err := script.Load(c.Args().First(), w)
			if err != nil {
				return err
			}
			if c.Bool("dry-run") {
				fmt.Fprint(c.Root().Writer, scenario)
				return nil
			}
			return scenario.Play(ctx, c.Root().Writer, c.Float("speed"))
		}),
	}
}

func statusCommand() *cli.Command {
	return &cli.Command{
		Name: "status", Usage: "show regions and links", UsageText: "chaos status",
		Flags: []cli.Flag{program.JSONFlag()},
		Action: actionWithWorld(0, "status takes no words: it shows every region and link", func(ctx context.Context, c *cli.Command, w *chaos.World) error {
			found := w.Status(ctx)
			return program.PrintResult(c, found, func(out io.Writer) { fmt.Fprint(out, found) })
		}),
	}
}

func createLinksCommand() *cli.Command {
	return &cli.Command{
		Name: "lay", Usage: "create missing links in toxiproxy, with their latency", UsageText: "chaos lay",
		Flags: []cli.Flag{&cli.BoolFlag{Name: "keep", Usage: "repeat it until stopped, as a restarted toxiproxy has no links"}},
		Action: actionWithWorld(0, "lay takes no words: it makes every link of topology.yaml", func(ctx context.Context, c *cli.Command, w *chaos.World) error {
			if c.Bool("keep") {
				return w.Network.MaintainLinks(ctx, c.Root().Writer)
			}
			if err := w.Network.EnsureLinks(ctx); err != nil {
				return err
			}
			fmt.Fprintln(c.Root().Writer, "every link is laid")
			return nil
		}),
	}
}

// actionWithWorld returns a CLI action that opens the running stack and calls do. If the number of arguments is not argCount,
// the action fails with the given usage message.
func actionWithWorld(argCount int, usage string, do func(context.Context, *cli.Command, *chaos.World) error) cli.ActionFunc {
	return func(ctx context.Context, c *cli.Command) error {
		if c.NArg() != argCount {
			return &chaos.UsageError{Text: usage}
		}
		w, err := openWorld(ctx, c)
		if err != nil {
			return err
		}
		return do(ctx, c, w)
	}
}

// openWorld opens the stack in the directory given by -root.
func openWorld(ctx context.Context, c *cli.Command) (*chaos.World, error) {
	local, err := stack.Open(c.String("root"))
	if err != nil {
		return nil, err
	}
	topo := local.Topology()
	if c.Bool("named-hosts") {
		topo = topo.ForContainers()
		if err := os.Setenv("NO_PROXY", "*"); err != nil { // toxiproxy's client would use the container's HTTP_PROXY
			return nil, err
		}
	}
	parts, err := running.DetectStack(ctx, local, c.String("root"))
	return &chaos.World{Topology: topo, Network: links.Open(topo), Processes: parts, Progress: c.Root().Writer}, err
}
