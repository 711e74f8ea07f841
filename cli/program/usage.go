package program

import (
	"context"
	"fmt"
	"strings"

	"github.com/urfave/cli/v3"
)

// WithUsageErrors makes root reject an unknown subcommand with the list of valid ones, and makes root and its
// subcommands report an invalid flag in one line.
func WithUsageErrors(root *cli.Command) *cli.Command {
	root.Action = func(_ context.Context, c *cli.Command) error {
		switch {
		case !c.Args().Present() && c == c.Root():
			return cli.ShowRootCommandHelp(c)
		case !c.Args().Present():
			return cli.ShowSubcommandHelp(c)
		}
		return fmt.Errorf("no command %q: the commands are %s", c.Args().First(), commandNames(root))
	}
	for _, c := range append(root.Commands, root) {
		if c.OnUsageError == nil {
			c.OnUsageError = UsageError
		}
	}
	return root
}

// UsageError reports an invalid flag in one line instead of printing the whole help.
func UsageError(_ context.Context, c *cli.Command, err error, _ bool) error {
	return fmt.Errorf("%w: see `%s -help`", err, c.FullName())
}

func commandNames(root *cli.Command) string {
	var names []string
	for _, c := range root.Commands {
		names = append(names, c.Name)
	}
	return strings.Join(names, ", ")
}
