package local

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/urfave/cli/v3"
	"golang.org/x/term"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/local/logview"
	"github.com/pangea-db/pangea/local/stack"
)

func logsCommand() *cli.Command {
	return &cli.Command{
		Name: "logs", Usage: "show the logs of processes, merged by time", ArgsUsage: "[REGION or PART]..., or with -trace [FILE]...",
		Description: "A region stands for its database, its own process and its router; no name, or all, for everything.\n" +
			"Lines are colored on a terminal, unless NO_COLOR is set. The files are in .pangea/log.\n\n" +
			"-trace shows the path of the requests that had a sampled traceparent, through routers and all regions. It reads\n" +
			"the logs of this folder, or the files that you name; - is standard input. For a world on other machines:\n" +
			"  for h in us eu ap; do ssh $h \"journalctl -u 'pangea-*' -S -1h -o cat\"; done | pangea logs -trace ID -",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "f", Usage: "print new lines as they are added, until Ctrl-C"},
			&cli.IntFlag{Name: "n", Usage: "how many lines of each log to show", Value: 50},
			&cli.StringFlag{Name: "trace", Usage: "show the lines of this trace `ID`, or of a whole traceparent"},
			program.JSONFlag(),
		},
		Action: func(ctx context.Context, c *cli.Command) error {
			if c.IsSet("trace") {
				return showTrace(c)
			}
			return WithStack(showLogs)(ctx, c)
		},
		ShellComplete: stack.PrintShellCompletions,
	}
}

func showLogs(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if s.IsDeployedRemotely() {
		return localOnlyError("`journalctl -u 'pangea-*'` on each of them shows its logs")
	}
	names, err := s.SelectProcesses(c.Args().Slice())
	if err != nil {
		return err
	}
	var sources []logview.Source
	for _, name := range names {
		sources = append(sources, logview.Source{ProcessName: name, File: s.LogFile(name)})
	}
	if !slices.ContainsFunc(sources, logview.Source.Exists) {
		return errors.New("there is no log yet: `pangea up` starts the stack")
	}
	return newLogView(c, sources).Show(ctx, c.Bool("f"))
}

func newLogView(c *cli.Command, sources []logview.Source) *logview.View {
	out := c.Root().Writer
	if c.Bool("json") {
		return logview.NewJSON(out, c.Int("n"), sources)
	}
	return logview.New(out, useColor(out), c.Int("n"), sources)
}

// useColor reports whether out is a terminal and NO_COLOR is unset (https://no-color.org).
func useColor(out io.Writer) bool {
	f, ok := out.(*os.File)
	return ok && os.Getenv("NO_COLOR") == "" && term.IsTerminal(int(f.Fd()))
}
