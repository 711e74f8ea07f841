package terminal

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/region/topology"
)

// ReadTopology reads the topology.yaml in the directory root, and returns it both parsed and as text.
func ReadTopology(root string) (*topology.Topology, []byte, error) {
	file, err := filepath.Abs(filepath.Join(root, "topology.yaml"))
	if err != nil {
		return nil, nil, fmt.Errorf("path of %s: %w", root, err)
	}
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		err = fmt.Errorf("%w: `pangea up` writes one, and starts what it describes", err)
	}
	if err != nil {
		return nil, nil, err
	}
	topo, err := topology.Parse(file, text)
	return topo, text, err
}

// RejectUnexpectedArgs returns an error if c got arguments although it has no ArgsUsage.
func RejectUnexpectedArgs(c *cli.Command) error {
	if c.ArgsUsage == "" && c.Args().Present() {
		return fmt.Errorf("%s takes no arguments, and got %q", c.Name, c.Args().First())
	}
	return nil
}

// WithTopology returns an action that checks the arguments, reads the topology in --root, and calls do.
func WithTopology(do func(context.Context, *cli.Command, *topology.Topology) error) cli.ActionFunc {
	return func(ctx context.Context, c *cli.Command) error {
		if err := RejectUnexpectedArgs(c); err != nil {
			return err
		}
		topo, _, err := ReadTopology(c.String("root"))
		if err != nil {
			return err
		}
		return do(ctx, c, topo)
	}
}

// CompleteRegion prints shell completions for c: its flags, and the names of the regions.
func CompleteRegion(ctx context.Context, c *cli.Command) {
	cli.DefaultCompleteWithFlags(ctx, c)
	if topo, _, err := ReadTopology(c.String("root")); err == nil {
		fmt.Fprintln(c.Root().Writer, strings.Join(topo.RegionNames(), "\n"))
	}
}
