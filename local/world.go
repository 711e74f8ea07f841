package local

import (
	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/operator"
	"github.com/pangea-db/pangea/cli/program"
)

func worldCommand() *cli.Command {
	return program.WithUsageErrors(&cli.Command{
		Name: "world", Usage: "show the membership, and add or remove regions", HideHelpCommand: true,
		Commands: []*cli.Command{
			operator.ShowWorldCommand(),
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
