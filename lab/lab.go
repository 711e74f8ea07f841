// Package lab lists Pangea's experiments and defines the lab program that runs them. The packages below it measure
// performance and check guarantees on a local world. They are not a stable API.
package lab

import (
	"slices"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/lab/alone"
	"github.com/pangea-db/pangea/lab/away"
	"github.com/pangea-db/pangea/lab/bench"
	"github.com/pangea-db/pangea/lab/catchup"
	"github.com/pangea-db/pangea/lab/erasure"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/lag"
	"github.com/pangea-db/pangea/lab/latency"
	"github.com/pangea-db/pangea/lab/members"
	"github.com/pangea-db/pangea/lab/once"
	"github.com/pangea-db/pangea/lab/pairs"
	"github.com/pangea-db/pangea/lab/pglogical"
	"github.com/pangea-db/pangea/lab/records"
	"github.com/pangea-db/pangea/lab/residency"
	"github.com/pangea-db/pangea/lab/sale"
	"github.com/pangea-db/pangea/lab/scale"
	"github.com/pangea-db/pangea/lab/sessions"
	"github.com/pangea-db/pangea/lab/soak"
	"github.com/pangea-db/pangea/lab/watchers"
	"github.com/pangea-db/pangea/local"
)

// Experiments returns the experiment of each record in docs/results, in the order in which `exp all` runs them.
func Experiments() experiment.Suite {
	type renewal = experiment.Renewal
	curve := func(name, points string, takes time.Duration) experiment.Experiment {
		return scale.Experiment().Renewing(renewal{Record: "scale-" + name, Flags: "-curve " + name, FullFlags: points + " -duration 8s", Duration: takes})
	}
	return experiment.Suite{
		latency.Experiment(),
		alone.Experiment().Renewing(renewal{FullFlags: "-rates 3000,5000 -step 8s", Duration: 5 * time.Minute}),
		pairs.LWWExperiment(), pairs.CRDTExperiment(), pairs.PartitionExperiment(), sessions.ReadYourWritesExperiment(), sessions.CausalityExperiment(),
		away.FailbackExperiment(), away.FailoverExperiment(), away.OwnerFailoverExperiment(), members.Experiment(), away.DataLossExperiment(), residency.Experiment(), records.Experiment(),
		once.Experiment(), sale.Experiment(), erasure.Experiment(), watchers.Experiment(),
		lag.Experiment().Renewing(renewal{FullFlags: "-rates 500,4000,8000,12000,16000,20000,24000,28000 -step 15s", Duration: 5 * time.Minute}),
		catchup.Experiment().Renewing(renewal{FullFlags: "-duration 2m -rounds 1", Duration: 3 * time.Minute}),
		curve("rate", "-rates 2000,8000,14000,20000", 2*time.Minute),
		curve("regions", "", 3*time.Minute),
		curve("rows", "", 8*time.Minute),
		curve("values", "-values 10,1000,10000", 3*time.Minute),
		pglogical.Experiment().Renewing(renewal{FullFlags: "-duration 4s -search 3s"}),
		pglogical.Experiment().Renewing(renewal{Record: "everyday", Flags: "-everyday", Duration: 6 * time.Minute}),
		soak.Experiment().Renewing(renewal{Record: "soak-12000", Flags: "-name soak-12000", FullFlags: "-rate 12000", Duration: 31 * time.Minute}),
		soak.Experiment().Renewing(renewal{FullFlags: "-users 2500000 -connections 512", Duration: 65 * time.Minute}),
	}
}

// Command returns the root command of the lab program. It combines the experiments with the commands that manage a
// world (cluster of regions) on this machine.
func Command() *cli.Command {
	inContainers := local.ComposeCommands()
	for _, c := range inContainers {
		c.Name = "compose-" + c.Name
	}
	// In this program "stock" names the experiment, so drop the operator's command `pangea stock`.
	ofWorld := slices.DeleteFunc(local.Commands(), func(c *cli.Command) bool { return c.Name == sale.Experiment().Name })
	return program.WithUsageErrors(&cli.Command{
		Name:            "lab",
		Usage:           "run Pangea on this machine, look at it, and check it",
		HideHelpCommand: true,
		Flags:           []cli.Flag{local.RootFlag()},
		Commands:        slices.Concat(ofWorld, []*cli.Command{bench.Command()}, inContainers, Experiments().Commands()),
	})
}
