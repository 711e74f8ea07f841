package local

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/local/stack"
)

func demoCommand() *cli.Command {
	return &cli.Command{
		Name:  "demo",
		Usage: "start a world, and open its console with a tour of partitions, conflicts and failures",
		Description: "Does what up does, prints the address of the console, and opens it where there is a browser: by the\n" +
			"program in $BROWSER, or else the desktop's. The world runs on until pangea down or pangea clean.",
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "ports", Usage: "add `N` to every port, in topology.yaml too"},
			&cli.BoolFlag{Name: "no-browser", Usage: "only print the address"},
		},
		Action: WithInitializedStack(runDemo),
	}
}

func runDemo(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if err := startStack(ctx, c, s); err != nil {
		return err
	}
	world, out := s.Topology(), c.Root().Writer
	address := world.Scheme() + "://" + world.Regions[0].Router + "/"
	fmt.Fprintf(out, "The console and its tour: %s\n", address)
	printLoginHint(out, world)
	fmt.Fprintln(out, "`pangea down` stops the world, and `pangea clean` deletes it too.")
	if opener := browserProgram(); opener != "" && !c.Bool("no-browser") {
		if err := startDetached(exec.Command(opener, address)); err != nil {
			fmt.Fprintf(program.ProgressWriter(c), "Open the address yourself: %v\n", err)
		}
	}
	return nil
}

// browserProgram returns the program that opens a URL, or "" on a machine without a display.
func browserProgram() string {
	switch {
	case os.Getenv("BROWSER") != "":
		return os.Getenv("BROWSER")
	case runtime.GOOS == "darwin":
		return "open"
	case os.Getenv("DISPLAY") != "", os.Getenv("WAYLAND_DISPLAY") != "":
		return "xdg-open"
	}
	return ""
}

// startDetached starts cmd in a new session, so that it survives this process and its terminal.
func startDetached(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	return cmd.Process.Release()
}
