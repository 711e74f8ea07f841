// Package local implements the commands that run all regions on this machine (up, demo, down, clean, boards, postgres,
// compose). It also implements the operator's commands, which apply to remote deployments too (status, logs, psql,
// verify, world, cert, drain, erase, stock). It is not a stable API.
package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/program"
	"github.com/pangea-db/pangea/local/stack"
)

// Commands returns LocalStackCommands followed by OperatorCommands.
func Commands() []*cli.Command { return append(LocalStackCommands(), OperatorCommands()...) }

// OperatorCommands returns the operator's commands, which apply both to the local stack and to regions deployed on other
// machines.
func OperatorCommands() []*cli.Command {
	return []*cli.Command{statusCommand(), logsCommand(), psqlCommand(), verifyCommand(), worldCommand(), certCommand(), drainCommand(), eraseCommand(), stockCommand()}
}

func RootFlag() cli.Flag {
	return &cli.StringFlag{Name: "root", Usage: "`DIRECTORY` of topology.yaml; state goes to .pangea in it", Value: "."}
}

// WithStack returns a CLI action that opens the stack in --root and calls do. The action rejects arguments if the
// command has no ArgsUsage.
func WithStack(do func(context.Context, *cli.Command, *stack.Stack) error) cli.ActionFunc {
	return func(ctx context.Context, c *cli.Command) error {
		if c.ArgsUsage == "" && c.Args().Present() {
			return fmt.Errorf("%s takes no arguments, and got %q", c.Name, c.Args().First())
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
