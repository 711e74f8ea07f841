package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/urfave/cli/v3"
	"golang.org/x/term"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/program"
	"github.com/pangea-db/pangea/local/logview"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/stack"
)

func lookCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name:  "status",
			Usage: "show every part: its address, pid, and whether it serves",
			Description: "Exits with 1 if a part does not serve. Parts on other machines are asked at their addresses. A region there\n" +
				"is degraded if it does not hear another one, is over 10 s behind it, or cannot decide about handles.",
			Flags: []cli.Flag{
				&cli.DurationFlag{Name: "wait", Usage: "wait up to `DURATION` until all parts serve", HideDefault: true},
				program.JSONFlag(),
			},
			Action: WithStack(status),
		},
		{
			Name: "logs", Usage: "show the logs of parts, in the order of time", ArgsUsage: "[REGION or PART]..., or with -trace [FILE]...",
			Description: "A region stands for its database, its own process and its router; no name, or all, for everything.\n" +
				"Lines are colored on a terminal, unless NO_COLOR is set. The files are in .pangea/log.\n\n" +
				"-trace shows the way of the requests that had a sampled traceparent, through routers and all regions. It reads\n" +
				"the logs of this folder, or the files that you name; - is standard input. For a world on other machines:\n" +
				"  for h in us eu ap; do ssh $h \"journalctl -u 'pangea-*' -S -1h -o cat\"; done | pangea logs -trace ID -",
			Flags: []cli.Flag{
				&cli.BoolFlag{Name: "f", Usage: "print new lines as they are added, until Ctrl-C"},
				&cli.IntFlag{Name: "n", Usage: "how many lines of each to show", Value: 50},
				&cli.StringFlag{Name: "trace", Usage: "show the lines of this trace `ID`, or of a whole traceparent"},
				program.JSONFlag(),
			},
			Action: func(ctx context.Context, c *cli.Command) error {
				if c.IsSet("trace") {
					return showTrace(c)
				}
				return WithStack(logs)(ctx, c)
			},
			ShellComplete: stack.Complete,
		},
		{
			Name: "psql", Usage: "open psql on a region's database", ArgsUsage: "REGION [ARGUMENTS OF PSQL]",
			Description:     `For example: psql us, or psql ap -c "select * from counter_value".`,
			SkipFlagParsing: true,
			ShellComplete:   stack.Complete,
			Action:          WithStack(psql),
		},
	}
}

func status(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	var parts []stack.PartStatus
	ready, until := 0, time.Now().Add(c.Duration("wait"))
	err := poll.Until(ctx, 250*time.Millisecond, func() (_ bool, err error) {
		parts, err = s.Status(ctx)
		ready = len(slices.DeleteFunc(slices.Clone(parts), func(p stack.PartStatus) bool { return p.State != stack.StateReady }))
		return ready == len(parts) || !time.Now().Before(until), err
	})
	if parts == nil || err != nil && ctx.Err() == nil { // a wait that is interrupted still says what it was for
		return err
	}
	if err := program.Show(c, parts, func(out io.Writer) { tabulate(out, parts) }); err != nil || ready == len(parts) {
		return err
	}
	if s.Deployed() {
		return fmt.Errorf("%d of %d parts are ready: on the machine of another one, `journalctl -u 'pangea-*'` shows why it is not", ready, len(parts))
	}
	return fmt.Errorf("%d of %d parts serve: `pangea up` starts the others, `pangea logs PART` shows why they do not run", ready, len(parts))
}

func tabulate(out io.Writer, parts []stack.PartStatus) {
	t := table.NewWriter()
	t.SetOutputMirror(out)
	t.SetStyle(table.StyleLight)
	t.SetColumnConfigs([]table.ColumnConfig{{Name: "why", WidthMax: 60, WidthMaxEnforcer: text.WrapSoft}})
	t.AppendHeader(table.Row{"part", "address", "pid", "state", "why"})
	for _, p := range parts {
		pid := ""
		if p.Pid != 0 {
			pid = fmt.Sprint(p.Pid)
		}
		t.AppendRow(table.Row{p.Name, p.Address, pid, p.State, p.Reason})
	}
	t.Render()
}

func logs(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if s.Deployed() {
		return deployed("`journalctl -u 'pangea-*'` on each of them shows its logs")
	}
	names, err := s.Select(c.Args().Slice())
	if err != nil {
		return err
	}
	var sources []logview.Source
	for _, name := range names {
		sources = append(sources, logview.Source{Part: name, File: s.LogFile(name)})
	}
	if !slices.ContainsFunc(sources, logview.Source.Exists) {
		return errors.New("there is no log yet: `pangea up` starts the stack")
	}
	return logView(c, sources).Show(ctx, c.Bool("f"))
}

func logView(c *cli.Command, sources []logview.Source) *logview.View {
	out := c.Root().Writer
	if c.Bool("json") {
		return logview.NewJSON(out, c.Int("n"), sources)
	}
	return logview.New(out, colored(out), c.Int("n"), sources)
}

// colored reports whether out is a terminal whose user did not refuse colors
// (https://no-color.org).
func colored(out io.Writer) bool {
	f, ok := out.(*os.File)
	return ok && os.Getenv("NO_COLOR") == "" && term.IsTerminal(int(f.Fd()))
}

func psql(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if !c.Args().Present() {
		return fmt.Errorf("name a region: %v", s.Topology().Names())
	}
	region := c.Args().First()
	dsn, err := s.DSN(region)
	if err != nil {
		return err
	}
	if s.Deployed() && s.DatabaseIsAway(region) {
		return deployed("open the database of " + region + " on its own machine, such as by `sudo -iu postgres psql pangea`")
	}
	environment := os.Environ()
	if r, _ := s.Topology().Region(region); !r.External() {
		if !s.Alive("postgres-" + region) {
			return fmt.Errorf("postgres-%s does not run: `pangea up` starts it", region)
		}
		environment = postgres.Environment()
	}
	bin, err := postgres.Find(ctx)
	if err != nil {
		return err
	}
	program := bin.Path("psql")
	if _, err := os.Stat(program); err != nil {
		if program, err = exec.LookPath("psql"); err != nil {
			return fmt.Errorf("there is no psql in %s: install a PostgreSQL client", bin.Dir)
		}
	}
	args := append([]string{"psql", dsn}, c.Args().Tail()...)
	return syscall.Exec(program, args, environment)
}
