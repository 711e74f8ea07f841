// Package local runs a world on this machine, and looks at it: the commands up, demo, down, status,
// logs, psql, verify, world, cert, drain, erase, stock and boards, and the same world in containers.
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

// Commands returns TryCommands followed by OperateCommands.
func Commands() []*cli.Command { return append(TryCommands(), OperateCommands()...) }

// OperateCommands returns the operator's commands, which also apply to a world deployed on other machines.
func OperateCommands() []*cli.Command {
	return []*cli.Command{statusCommand(), logsCommand(), psqlCommand(), verifyCommand(), worldCommand(), certCommand(), drainCommand(), eraseCommand(), stockCommand()}
}

func RootFlag() cli.Flag {
	return &cli.StringFlag{Name: "root", Usage: "`DIRECTORY` of topology.yaml; state goes to .pangea in it", Value: "."}
}

// WithStack opens the stack of --root for an action. A command that names no arguments in its
// usage takes none.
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

// deployed is the error of a command that is for the processes of `pangea up`, in a world that has none.
func deployed(instead string) error {
	return errors.New("this world runs on the machines that topology.yaml names, and not by `pangea up`: " + instead)
}

// Founding is WithStack for commands that start one: it writes the topology.yaml that is missing.
func Founding(do func(context.Context, *cli.Command, *stack.Stack) error) cli.ActionFunc {
	open := WithStack(do)
	return func(ctx context.Context, c *cli.Command) error {
		written, err := stack.Found(c.String("root"), c.Int("ports"))
		if err != nil {
			return err
		}
		if written {
			fmt.Fprintf(program.Notes(c), "%s says what runs here: change it, and repeat `pangea up`\n", filepath.Join(c.String("root"), "topology.yaml"))
		}
		return open(ctx, c)
	}
}
