package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/status"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/stack"
)

// LocalStackCommands returns the commands that start and stop all regions on this machine.
func LocalStackCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name:  "up",
			Usage: "start the world, and wait until all its processes are ready",
			Description: "Starts Postgres (installed first where it is missing), toxiproxy, the regions and the routers,\n" +
				"in the background. Without a topology.yaml it writes one for three regions. May be repeated:\n" +
				"it restarts processes that died or whose settings in topology.yaml changed, with their data,\n" +
				"and leaves the others alone. The folder may be moved; before you copy it: pangea down.\n\n" +
				"--secure writes trust: .pangea into topology.yaml, and takes insecure: true out. The world then speaks\n" +
				"HTTPS on the same ports, with the authority .pangea/ca.pem, and requires a token from .pangea/tokens.\n" +
				"A world that runs without TLS is restarted, with its data. It remains secure until pangea clean.",
			Flags: []cli.Flag{
				&cli.IntFlag{Name: "ports", Usage: "add `N` to every port, in topology.yaml too: +10000 is a second world beside the first"},
				&cli.BoolFlag{Name: "secure", Usage: "use TLS and tokens, from now on"},
				program.JSONFlag(),
			},
			Action: WithInitializedStack(applySecureFlagAndRunUp),
		},
		demoCommand(),
		{Name: "down", Usage: "stop everything in order; data and logs are kept", Action: WithStack(runDown)},
		{Name: "clean", Usage: "stop everything and delete all data and logs, and the credentials of up --secure", Action: WithStack(runClean)},
		dashboardsCommand(),
		{Name: "postgres", Usage: "find PostgreSQL, or install it, and print where its programs are", Action: findPostgres},
	}
}

// applySecureFlagAndRunUp enables TLS if --secure is set, and then starts the stack.
func applySecureFlagAndRunUp(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if !c.Bool("secure") {
		return runUp(ctx, c, s)
	}
	if err := stack.EnableTLS(c.String("root")); err != nil {
		return err
	}
	return WithStack(runUp)(ctx, c)
}

func runUp(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if err := startStack(ctx, c, s); err != nil {
		return err
	}
	if c.Bool("json") {
		return status.Show(ctx, c, s.Status, status.Ready, status.Degraded)
	}
	printWelcome(c.Root().Writer, s)
	return nil
}

// startStack starts the processes that are not running, and prints progress and a summary.
func startStack(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	begun := time.Now()
	if warning := s.EphemeralPortWarning(); warning != "" {
		fmt.Fprintln(program.ProgressWriter(c), warning)
	}
	p := progress.StartServiceBar(program.ProgressWriter(c), len(s.ProcessNames()), stack.ProgressStarting, stack.ProgressReady)
	started, err := s.Up(ctx, p.Report)
	electionErr := error(nil) // reported only as a warning, so that `pangea up` also works during a partition
	if err == nil {
		electionErr = s.WaitForLeaders(ctx, p.Report)
	}
	p.End()
	if ctx.Err() != nil {
		return errors.New("interrupted: what was started runs on, `pangea down` stops it")
	}
	if err != nil && s.IsDeployedRemotely() {
		return fmt.Errorf("%w. If the regions are on other machines, systemctl starts them there, and `pangea status` shows them", err)
	}
	if err != nil {
		return err
	}
	if len(started) == 0 {
		fmt.Fprintln(program.ProgressWriter(c), "Pangea is up already.")
	} else {
		fmt.Fprintf(program.ProgressWriter(c), "Pangea is up: %d of %d parts started in %.1fs.\n",
			len(started), len(s.ProcessNames()), time.Since(begun).Seconds())
	}
	if electionErr != nil {
		fmt.Fprintln(program.ProgressWriter(c), "Warning:", electionErr)
	}
	return nil
}

func findPostgres(ctx context.Context, c *cli.Command) error {
	bin, err := postgres.EnsureInstalled(ctx, func(note string) { fmt.Fprintln(os.Stderr, note) })
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Root().Writer, "PostgreSQL %d is in %s\n", bin.Version, bin.Dir)
	return nil
}

func runDown(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if err := stopStack(ctx, c, s, s.Down); err != nil {
		return err
	}
	fmt.Fprintln(c.Root().Writer, "Pangea is down. Its data is kept: `pangea up` goes on from here.")
	return nil
}

// stopStack shows a progress bar while it calls the given shutdown function, which is Stack.Down or Stack.Clean.
func stopStack(ctx context.Context, c *cli.Command, s *stack.Stack, shutdown func(context.Context, stack.ProgressFunc) error) error {
	if s.IsDeployedRemotely() {
		return localOnlyError("nothing was stopped or deleted; `systemctl stop 'pangea-*'` on each of them stops it")
	}
	p := progress.StartServiceBar(c.Root().Writer, len(s.ProcessNames()), stack.ProgressStopping, stack.ProgressStopped)
	defer p.End()
	return shutdown(ctx, p.Report)
}

func runClean(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	if err := stopStack(ctx, c, s, s.Clean); err != nil {
		return err
	}
	fmt.Fprintln(c.Root().Writer, "Pangea is down; all data and logs are deleted.")
	for _, r := range s.Topology().Regions {
		if r.HasExternalDatabase() {
			fmt.Fprintf(c.Root().Writer, "The database of %s is not Pangea's to delete: the next world begins with what it has, unless you empty it.\n", r.Name)
		}
	}
	return nil
}
