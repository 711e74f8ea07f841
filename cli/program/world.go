package program

import (
	"errors"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/region/topology"
)

// LoadTopology loads the topology that the flags -topology and -named-hosts describe.
func LoadTopology(c *cli.Command) (*topology.Topology, error) {
	world, err := topology.Load(c.String("topology"))
	if err != nil {
		return nil, err
	}
	return withNamedHosts(c, world), nil
}

func withNamedHosts(c *cli.Command, world *topology.Topology) *topology.Topology {
	if c.Bool("named-hosts") {
		return world.ForContainers()
	}
	return world
}

// LoadRegion loads the topology, and returns it with the region that the flag -region names.
func LoadRegion(c *cli.Command) (*topology.Topology, topology.Region, error) {
	if c.String("region") == "" {
		return nil, topology.Region{}, errors.New("-region is missing: name one of topology.yaml")
	}
	world, err := LoadTopology(c)
	if err != nil {
		return nil, topology.Region{}, err
	}
	region, err := world.Region(c.String("region"))
	return world, region, err
}
