package main

import (
	"slices"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/importer"
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/records"
	chaos "github.com/pangea-db/pangea/cmd/chaos/command"
	gen "github.com/pangea-db/pangea/cmd/gen/command"
	region "github.com/pangea-db/pangea/cmd/region/command"
	router "github.com/pangea-db/pangea/cmd/router/command"
	toxiproxy "github.com/pangea-db/pangea/cmd/toxiproxy/command"
	"github.com/pangea-db/pangea/cmd/witness"
	"github.com/pangea-db/pangea/internal/build"
	"github.com/pangea-db/pangea/lab"
	"github.com/pangea-db/pangea/lab/bench"
	"github.com/pangea-db/pangea/lab/nemesis"
	"github.com/pangea-db/pangea/local"
)

const description = `In an empty folder:
  pangea demo                        start three regions, and take a tour in the browser
  pangea up                          start three regions, their routers and databases
  curl -X POST localhost:8081/counter/a/incr
  pangea get counter a               read a record
  pangea chaos partition us eu       cut the network between two regions
  pangea chaos heal
  pangea verify                      check that all regions have the same data
  pangea clean                       stop it all, and delete it

topology.yaml describes the world; up writes it if it is missing. If it names other machines,
status, verify, drain, erase, stock, cert, world show and the commands for records
act on the world deployed there.`

// commandForExecutableName returns the command to run when the executable is invoked as name. `pangea up` creates symlinks with
// these names in .pangea/bin, and starts the stack's processes through them.
func commandForExecutableName(name string) *cli.Command {
	programs := map[string]func() *cli.Command{
		"region":           region.New,
		"router":           router.New,
		"witness":          witness.New,
		"gen":              gen.New,
		"chaos":            chaos.New,
		"toxiproxy-server": toxiproxy.New,
		"lab":              lab.Command,
	}
	if newCommand, ok := programs[name]; ok {
		return newCommand()
	}
	return rootCommand()
}

// rootCommand returns the pangea command with all its subcommands.
func rootCommand() *cli.Command {
	return program.WithUsageErrors(&cli.Command{
		Name:                  "pangea",
		Usage:                 "a database in several regions, each of which takes every write",
		Description:           description,
		Version:               build.Version(),
		EnableShellCompletion: true,
		HideHelpCommand:       true,
		Flags:                 []cli.Flag{local.RootFlag()},
		Commands: slices.Concat(
			withHelpCategory("1. Try a world on this machine", append(local.LocalStackCommands(), local.SandboxCommand(),
				commandGroup("compose", "run the world in containers; needs a checkout", local.ComposeCommands()))...),
			withHelpCategory("2. Read and write records", append(records.Commands(), importer.Command())...),
			withHelpCategory("3. Operate a world, local or deployed", append(local.OperatorCommands(), local.UnpackCommand(region.New().Flags))...),
			withHelpCategory("4. Serve as one process of a world", region.New(), router.New(), witness.New()),
			withHelpCategory("5. Test with load and faults", gen.New(), withoutRootFlag(chaos.New()), nemesis.Command(), bench.Command(),
				commandGroup("exp", "run an experiment on a fresh stack, and record its results", lab.Experiments().Commands()), toxiproxy.New()),
		),
	})
}

// withHelpCategory lists commands under a heading of the help. Package cli sorts the headings, so they begin with a number.
func withHelpCategory(category string, commands ...*cli.Command) []*cli.Command {
	for _, c := range commands {
		c.Category = category
	}
	return commands
}

func commandGroup(name, usage string, commands []*cli.Command) *cli.Command {
	return program.WithUsageErrors(&cli.Command{Name: name, Usage: usage, HideHelpCommand: true, Commands: commands})
}

// withoutRootFlag removes c's own -root flag, because the top-level command already defines it.
func withoutRootFlag(c *cli.Command) *cli.Command {
	c.Flags = slices.DeleteFunc(c.Flags, func(f cli.Flag) bool { return f.Names()[0] == "root" })
	return c
}
