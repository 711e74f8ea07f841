package experiment

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/local"
)

// experimentOutcome is the result of one experiment within `exp all`.
type experimentOutcome struct {
	name    string
	elapsed time.Duration
	record  *report.Record // nil if the experiment saved no record
	err     error          // always set if record is nil
}

// runWithParentFlags runs the experiment's command with the flags that the user passed to `exp all`.
func (x Experiment) runWithParentFlags(ctx context.Context, parent *cli.Command) experimentOutcome {
	command := &cli.Command{Writer: parent.Root().Writer, Flags: []cli.Flag{local.RootFlag()}, Commands: []*cli.Command{x.Command()}}
	begun := time.Now()
	o := experimentOutcome{name: x.Name, err: command.Run(ctx, append([]string{"pangea", "-root", parent.String("root"), x.Name}, explicitFlags(parent, "only")...))}
	o.elapsed = time.Since(begun)
	r, err := report.Read(filepath.Join(outputDir(parent), x.Name+".json"))
	switch {
	case err == nil && r.Started.After(begun):
		o.record = r
	case o.err == nil:
		o.err = errors.New("it ended well, and left no record")
	}
	return o
}

// tableRow returns the outcome as a table row, whose last cell has a line for each failure.
func (o experimentOutcome) tableRow() []string {
	took := o.elapsed.Round(time.Second).String()
	if o.record == nil {
		return []string{o.name, "–", took, "none", o.err.Error()}
	}
	all, broken := o.record.CountEvaluated(), len(o.record.FailedAssertions())
	return []string{o.name, fmt.Sprintf("%d of %d", all-broken, all), took, o.name + ".md", strings.Join(o.failures(), "\n")}
}

// failures describes the failed assertions. If there are none, it describes any error that occurred after the results
// were saved.
func (o experimentOutcome) failures() (all []string) {
	for _, c := range o.record.FailedAssertions() {
		text := fmt.Sprintf("%s: %s", c.Text, c.Observed)
		if c.TimingDependent {
			text += " (a busy machine may break it)"
		}
		all = append(all, text)
	}
	if len(all) == 0 && o.err != nil {
		return []string{o.err.Error()}
	}
	return all
}

func printOutcomes(out io.Writer, outcomes []experimentOutcome) {
	t := report.Table{Caption: "What came of all:", Header: []string{"experiment", "claims held", "took", "record", "broken"}}
	for _, o := range outcomes {
		t.Add(o.tableRow())
	}
	fmt.Fprintln(out)
	t.Print(out)
}
