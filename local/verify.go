package local

import (
	"context"
	"errors"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/program"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/local/verify"
	"github.com/pangea-db/pangea/region/trust"
)

func verifyCommand() *cli.Command {
	return &cli.Command{
		Name:  "verify",
		Usage: "check that all regions hold the same state",
		Description: "Waits until every region has applied the same writes, then compares digests of their\n" +
			"state. Stop all writers first. Exits with 1 if the regions differ, and names the keys.",
		Flags: []cli.Flag{
			&cli.DurationFlag{Name: "timeout", Usage: "how long to wait for the writes to arrive everywhere", Value: time.Minute},
			program.JSONFlag(),
		},
		Action: WithStack(verifyRegions),
	}
}

// verifyRegions compares the state of all regions. It contacts them directly, bypassing routers and toxiproxy.
func verifyRegions(ctx context.Context, c *cli.Command, s *stack.Stack) error {
	ctx, cancel := context.WithTimeout(ctx, c.Duration("timeout"))
	defer cancel()
	report, err := verify.Compare(ctx, trust.NewCLIAccess(s.Topology()), s.Topology().URLs(), program.ProgressWriter(c))
	if err != nil {
		return err
	}
	return errors.Join(program.PrintResult(c, report, report.Write), report.Err())
}
