// Package local implements the commands for the stack on this machine: up, demo, down, clean, logs, psql, boards,
// postgres, sandbox, compose, and those that change its regions. The commands that work on any deployment are in the
// folder cli. It is not a stable API.
package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/operator"
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/status"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/local/stack"
)

// Commands returns LocalStackCommands followed by OperatorCommands.
func Commands() []*cli.Command { return append(LocalStackCommands(), OperatorCommands()...) }

// OperatorCommands returns the commands that inspect and change a running world.
func OperatorCommands() []*cli.Command {
	showStatus := WithStack(func(ctx context.Context, c *cli.Command, s *stack.Stack) error {
		return status.Show(ctx, c, s.Status, status.Ready)
	})
	return []*cli.Command{
		status.Command(showStatus), logsCommand(), psqlCommand(), operator.VerifyCommand(), worldCommand(),
		operator.CertCommand(), operator.DrainCommand(), operator.EraseCommand(), operator.StockCommand(),
	}
}

func RootFlag() cli.Flag {
	return &cli.StringFlag{Name: "root", Usage: "`DIRECTORY` of topology.yaml; state goes to .pangea in it", Value: "."}
}

// WithStack returns a CLI action that opens the stack in --root and calls do. The action rejects arguments if the
// command has no ArgsUsage.
func WithStack(do func(context.Context, *cli.Command, *stack.Stack) error) cli.ActionFunc {
	return func(ctx context.Context, c *cli.Command) error {
		if err := terminal.RejectUnexpectedArgs(c); err != nil {
			return err
		}
		s, err := stack.Open(c.String("root"))
		if err != nil {
			return err
		}
		return do(ctx, c, s)
	}
}

// localOnlyError returns the error for a command that needs a local stack but was run against a remote deployment. The
// argument says what the user should do instead.
func localOnlyError(advice string) error {
	return errors.New("this world runs on the machines that topology.yaml names, and not by `pangea up`: " + advice)
}

// WithInitializedStack is like WithStack, but first writes topology.yaml if it is missing, and applies --ports to it.
func WithInitializedStack(do func(context.Context, *cli.Command, *stack.Stack) error) cli.ActionFunc {
	open := WithStack(do)
	return func(ctx context.Context, c *cli.Command) error {
		written, err := stack.InitTopology(c.String("root"), c.Int("ports"))
		if err != nil {
			return err
		}
		if written {
			fmt.Fprintf(program.ProgressWriter(c), "%s says what runs here: change it, and repeat `pangea up`\n", filepath.Join(c.String("root"), "topology.yaml"))
		}
		return open(ctx, c)
	}
}
