// Package command implements `pangea gen`, which generates a reproducible load and checks the results.
package command

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v3"
)

// New returns the gen command.
func New() *cli.Command {
	root := &cli.Command{
		Name:     "gen",
		Usage:    "put a reproducible load on the regions, and check the results",
		Commands: []*cli.Command{runCommand(), checkCommand(), selfTestCommand(), conflictCommand()},
	}
	for _, command := range root.Commands {
		command.OnUsageError = usageError
	}
	return root
}

// usageError reports a bad flag in one line instead of printing the full help.
func usageError(_ context.Context, cmd *cli.Command, err error, _ bool) error {
	return fmt.Errorf("%w: see %s --help", err, cmd.FullName())
}
