package local

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/urfave/cli/v3"
	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/stack"
)

func psqlCommand() *cli.Command {
	return &cli.Command{
		Name: "psql", Usage: "open psql on a region's database", ArgsUsage: "[--write] REGION [ARGUMENTS OF PSQL]",
		Description: "For example: psql us, or psql ap -c \"select * from counter_value\".\n\n" +
			"A row that is changed by SQL is not replicated, so the regions diverge. In a terminal the session is therefore\n" +
			"read-only, unless you give --write. Scripts may write: that is, if input or output is redirected, or if another\n" +
			"program than an interactive shell runs the command with -c or -f.",
		SkipFlagParsing: true,
		ShellComplete:   stack.PrintShellCompletions,
		Action: func(ctx context.Context, c *cli.Command) error {
			if slices.Contains([]string{"-h", "-help", "--help"}, c.Args().First()) {
				return cli.ShowCommandHelp(ctx, c.Root(), c.Name)
			}
			return WithStack(runPsql)(ctx, c)
		},
	}
}

func runPsql(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	args := slices.DeleteFunc(c.Args().Slice(), func(arg string) bool { return arg == "--write" || arg == "-write" })
	if len(args) == 0 {
		return fmt.Errorf("name a region: %v", s.Topology().RegionNames())
	}
	region, write := args[0], len(args) < c.NArg()
	dsn, err := s.DSN(region)
	if err != nil {
		return err
	}
	environment, err := psqlEnvironment(s, region)
	if err != nil {
		return err
	}
	program, err := findPsql(ctx)
	if err != nil {
		return err
	}
	switch {
	case write || !term.IsTerminal(syscall.Stdin) || !term.IsTerminal(syscall.Stdout):
	case !isInteractive(args):
		fmt.Fprintln(os.Stderr, "This session can write, because a script or another program has started it. Changes by SQL are not replicated.")
	default:
		fmt.Fprintf(os.Stderr, "This session is read-only, because changes by SQL are not replicated. To write anyway: pangea psql --write %s\n", region)
		dsn, environment = withReadOnlyTransactions(dsn, environment)
	}
	return syscall.Exec(program, append([]string{"psql", dsn}, args[1:]...), environment)
}

// psqlEnvironment returns the environment variables for running psql on a region's database. It fails if the database
// is stopped or not reachable from this machine.
func psqlEnvironment(s *stack.Stack, region string) ([]string, error) {
	r, _ := s.Topology().Region(region)
	switch {
	case s.IsDeployedRemotely() && s.DatabaseIsLocalToRemoteHost(region):
		return nil, localOnlyError("open the database of " + region + " on its own machine, such as by `sudo -iu postgres psql pangea`")
	case r.HasExternalDatabase():
		return os.Environ(), nil
	case !s.Alive("postgres-" + region):
		return nil, fmt.Errorf("postgres-%s does not run: `pangea up` starts it", region)
	}
	return postgres.EnvWithoutPGVars(), nil
}

func findPsql(ctx context.Context) (string, error) {
	bin, err := postgres.FindBinaries(ctx)
	if err != nil {
		return "", err
	}
	for _, name := range []string{bin.Path("psql"), "psql"} {
		if program, err := exec.LookPath(name); err == nil {
			return program, nil
		}
	}
	return "", fmt.Errorf("there is no psql in %s: install a PostgreSQL client", bin.Dir)
}

// isInteractive reports whether a person, rather than a script, supplies the SQL. Scripts can have a terminal too, so
// it checks that this process leads the foreground process group, as a command typed at a shell prompt does.
func isInteractive(args []string) bool {
	hasStatements := slices.ContainsFunc(args, regexp.MustCompile(`^(--command|--file|-[aAbeEHnqsStwWxXz01]*[cf])`).MatchString)
	leader, err := unix.IoctlGetInt(syscall.Stdin, unix.TIOCGPGRP)
	return !hasStatements || err != nil || leader == os.Getpid()
}

// withReadOnlyTransactions returns a connection string and an environment whose transactions are read-only by default. libpq ignores PGOPTIONS if the
// connection string has options, so the setting is added to both.
func withReadOnlyTransactions(dsn string, environment []string) (string, []string) {
	const setting = "--default_transaction_read_only=on"
	dsn = regexp.MustCompile(`[?&]options=`).ReplaceAllString(dsn, "${0}"+url.QueryEscape(setting)+"%20")
	dsn = regexp.MustCompile(`(^|\s)options\s*=\s*'?`).ReplaceAllString(dsn, "${0}"+setting+`\ `)
	if i := slices.IndexFunc(environment, func(v string) bool { return strings.HasPrefix(v, "PGOPTIONS=") }); i >= 0 {
		environment[i] += " " + setting
		return dsn, environment
	}
	return dsn, append(environment, "PGOPTIONS="+setting)
}
