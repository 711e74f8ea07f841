package stack

import (
	"context"
	"fmt"
	"slices"

	"github.com/urfave/cli/v3"
)

// PrintShellCompletions prints shell completions for c: its flags, and the names of regions and processes.
func PrintShellCompletions(ctx context.Context, c *cli.Command) {
	cli.DefaultCompleteWithFlags(ctx, c)
	s, err := Open(c.String("root"))
	if err != nil {
		return // without a topology there are no names to complete
	}
	for _, name := range slices.Concat(s.topo.RegionNames(), s.ProcessNames()) {
		fmt.Fprintln(c.Root().Writer, name)
	}
}
