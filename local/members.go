package local

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/local/stack"
)

func addRegion(ctx context.Context, c *cli.Command) error {
	name := c.Args().First()
	if c.NArg() != 1 {
		return errors.New("name one new region, such as sa: pangea world add sa")
	}
	s, err := openLocalStack(c)
	if err != nil {
		return err
	}
	if s.IsForceRemoved(name) && !c.Bool("empty") {
		return fmt.Errorf("%s was force-removed, and its remaining data conflicts with that of the other regions: say --empty to delete it", name)
	}
	if err := stack.AddRegion(c.String("root"), name); err != nil {
		return err
	}
	if s.IsForceRemoved(name) {
		return WithStack(wipeRegionAndStart)(ctx, c)
	}
	return WithStack(runUp)(ctx, c)
}

// wipeRegionAndStart deletes the data of the region named by the command's argument, and then starts the stack.
func wipeRegionAndStart(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if err := s.Destroy(ctx, c.Args().First()); err != nil {
		return err
	}
	return runUp(ctx, c, s)
}

func removeRegion(ctx context.Context, c *cli.Command) error {
	s, name, err := openStackAndParseRegion(c)
	if err != nil {
		return err
	}
	for _, region := range s.Topology().RegionNames() {
		if !s.Alive("region-" + region) {
			return fmt.Errorf("%s does not run, and writes of %s may be in one place only: start it first by `pangea up`, or, if it is lost for good: pangea world recover %[1]s", region, name)
		}
	}
	if err := stack.RemoveRegion(c.String("root"), name); err != nil {
		return err
	}
	return WithStack(runUp)(ctx, c)
}

// replaceRegion deletes a region's data and restarts it. A running region is decommissioned first, so that no write is
// lost.
func replaceRegion(ctx context.Context, c *cli.Command) error {
	s, name, err := openStackAndParseRegion(c)
	if err != nil {
		return err
	}
	switch {
	case s.Alive("region-" + name):
		if err = removeRegion(ctx, c); err == nil {
			err = stack.AddRegion(c.String("root"), name)
		}
	case !c.Bool("lost"):
		err = fmt.Errorf("%s does not run, and may have writes that no other region has: start it first by `pangea up`, or say --lost", name)
	}
	if err != nil {
		return err
	}
	return WithStack(wipeRegionAndStart)(ctx, c)
}

func forceRemoveLostRegions(ctx context.Context, c *cli.Command) error {
	lost := c.Args().Slice()
	if len(lost) == 0 {
		return errors.New("name the regions that are lost for good: pangea world recover eu ap")
	}
	s, err := openLocalStack(c)
	if err != nil {
		return err
	}
	for _, name := range lost {
		if !slices.Contains(s.Topology().RegionNames(), name) {
			return fmt.Errorf("there is no region %q: topology.yaml has %v; if it marks %[1]s as removed, `pangea up` does the rest", name, s.Topology().RegionNames())
		}
		if s.Alive("region-" + name) {
			return fmt.Errorf("%s runs: to take it out without a loss: pangea world remove %[1]s", name)
		}
	}
	if err := errors.Join(stack.ForceRemoveRegions(c.String("root"), lost), s.MarkForceRemoved(lost)); err != nil {
		return err
	}
	return WithStack(runUp)(ctx, c)
}

// openLocalStack opens the stack in the --root directory. It fails if the regions are deployed on other machines.
func openLocalStack(c *cli.Command) (*stack.Stack, error) {
	s, err := stack.Open(c.String("root"))
	if err == nil && s.IsDeployedRemotely() {
		return nil, localOnlyError("change that file by hand, copy it to them, and reload their services, as docs/reference.md says")
	}
	return s, err
}

// openStackAndParseRegion opens the local stack and returns the command's only argument, which must name an existing region.
func openStackAndParseRegion(c *cli.Command) (s *stack.Stack, name string, err error) {
	if s, err = openLocalStack(c); err != nil {
		return nil, "", err
	}
	names := s.Topology().RegionNames()
	if name = c.Args().First(); c.NArg() != 1 || !slices.Contains(names, name) {
		return nil, "", fmt.Errorf("name one region of %v: pangea world %s %s; if one is marked as removed already, `pangea up` does the rest", names, c.Name, names[0])
	}
	return s, name, nil
}
