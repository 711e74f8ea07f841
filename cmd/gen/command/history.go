package command

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
)

// isHistoryPath reports whether path names the folder or history file of a recorded run.
func isHistoryPath(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir() || filepath.Ext(path) == filepath.Ext(history.HistoryFile)
}

// checkHistory checks the history of a recorded run against the state of the regions.
func checkHistory(ctx context.Context, cmd *cli.Command, regions []gen.Endpoint) error {
	h, err := history.Read(cmd.Args().First())
	if err != nil {
		return err
	}
	state, err := audit.ReadFinalState(ctx, audit.Config{
		History: h, Regions: regions, ConvergenceTimeout: cmd.Duration("wait"), Concurrency: cmd.Int("concurrency"), Progress: os.Stderr,
	})
	if err != nil {
		return err
	}
	state.MaxClockSkew = cmd.Duration("skew").Abs()
	report, err := audit.Check(h, state, os.Stderr)
	if err != nil {
		return err
	}
	return errors.Join(program.PrintResult(cmd, report, report.Print), report.Err())
}
