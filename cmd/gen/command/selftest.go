package command

import (
	"context"
	"fmt"
	"os"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/gen/audit"
)

const selfTestHelp = `Tests the checker behind "gen check"; it needs no stack. It checks short built-in histories,
with and without a planted fault, and exits with 1 unless exactly the planted faults are
reported. The seed shuffles the lines of the histories, which must not change the result.

Example:
   gen self-test -seed 7`

func selfTestCommand() *cli.Command {
	return &cli.Command{
		Name:        "self-test",
		Usage:       "see whether the check of recorded runs finds planted faults",
		Description: selfTestHelp,
		Flags: []cli.Flag{
			&cli.Uint64Flag{Name: "seed", Value: 1, Usage: "random seed of the order of the lines"},
		},
		Action: selfTest,
	}
}

// selfTest verifies that the history checker detects planted violations.
func selfTest(_ context.Context, cmd *cli.Command) error {
	if cmd.Args().Present() {
		return fmt.Errorf("%q: a self-test has its own histories: to check a recorded run take gen check", cmd.Args().First())
	}
	report, err := audit.SelfTest(cmd.Uint64("seed"))
	if err != nil {
		return err
	}
	report.Print(os.Stdout)
	return report.Err()
}
