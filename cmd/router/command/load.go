package command

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region/topology"
)

// demoLoadRunner returns the function behind the console's load button. It sends a light load to all routers, with few enough
// keys that writes on the two sides of a partition conflict.
func demoLoadRunner(top *topology.Topology) func(context.Context) error {
	return func(ctx context.Context) error {
		mix, err := workload.ParseMix(workload.DefaultMix)
		if err != nil {
			return err
		}
		load, err := gen.New(gen.Config{
			Workload:     workload.Config{Seed: rand.Uint64(), KeysPerClass: 2000, ZipfExponent: 1.1, Mix: mix, ReadPercent: 40, KeyPrefix: "demo:"},
			OpsPerSecond: 240, MaxInFlight: 500, Targets: gen.RouterEndpoints(top),
			Duration: time.Hour, // only an upper bound: the console stops the load by canceling ctx
		})
		if err != nil {
			return err
		}
		load.Run(ctx)
		return nil
	}
}
