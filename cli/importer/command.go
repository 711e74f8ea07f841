package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
)

// Command returns `pangea import`.
func Command() *cli.Command {
	return terminal.Command(&cli.Command{
		Name: "import", Usage: "make records equal to the rows of a CSV or JSON file", ArgsUsage: "FILE|-", Action: runCommand,
		Description: `Only what differs is written, so running an import again resumes it. No record is deleted, and no tag removed.

pangea import all.ndjson
pangea import users.csv --class prefs --key 'account:{id}' --number age --json settings
pangea import users.csv --class handle --key '{handle}' --value 'account:{id}'
pangea import mongoexport.json --class profile --key 'account:{_id}' --dry-run
pangea import dynamodb.json.gz --class prefs --key 'session:{id}' --expires '{ttl}' --epoch s`,
		Flags: flags(),
	})
}

func runCommand(ctx context.Context, c *cli.Command) error {
	m, err := mappingFromFlags(c)
	if err != nil {
		return program.UsageError(ctx, c, err, true)
	}
	source, path := c.Root().Reader, "stdin"
	if c.Args().First() != "-" {
		file, err := os.Open(c.Args().First())
		if err != nil {
			return err
		}
		defer file.Close()
		source, path = file, file.Name()
	}
	if isSameFile(source, c.String("rejects")) {
		return errors.New("--rejects would overwrite the input: name another file")
	}
	records, err := openRecords(c, m, source)
	if errors.Is(err, input.ErrNotJSON) && m.class == "" {
		return fmt.Errorf("%s is not an export: say what its rows are, as in --class prefs --key 'account:{id}'", path)
	} else if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	defer records.keys.file.Close()
	rp := &report{
		stdout: c.Root().Writer, stderr: c.Root().ErrWriter, progress: terminal.StartProgress(c.Root().ErrWriter, "rows"),
		check: c.Bool("check"), dryRun: c.Bool("dry-run"), inputPath: path, rejectsPath: c.String("rejects"), reasons: map[string]*reasonCount{},
	}
	if rp.dryRun {
		return preview(records, rp)
	}
	return importRows(ctx, c, records, rp)
}

// openRecords reads the beginning of source, and checks the flags against it.
func openRecords(c *cli.Command, m *mapping, source io.Reader) (records *recordReader, err error) {
	if m.reader, err = input.NewReader(source, inputOptions(c, m)); err != nil {
		return nil, err
	}
	if text := c.String("value"); m.value != nil && m.value.columns() == nil && m.reader.Index(text) >= 0 {
		return nil, fmt.Errorf("--value would give every record the text %q: for the column, write '{%s}'", text, text)
	}
	return newRecordReader(m, c.Bool("keep-going"))
}

// importRows connects, runs the import, and prints its summary.
func importRows(ctx context.Context, c *cli.Command, records *recordReader, rp *report) error {
	cfg, err := terminal.Config(c)
	if err != nil {
		return err
	}
	cfg.Timeout = c.Duration("timeout")
	db, err := client.New(cfg)
	if err != nil {
		return err
	}
	defer db.Close()
	im := &importer{records: records, report: rp, check: rp.check, merge: c.Bool("merge"), restock: c.Bool("restock"), timeout: cfg.Timeout}
	im.session, _ = db.Session("") // the empty vector is valid
	if err = im.run(ctx); err == nil && !im.check {
		err = im.waitForSecondRegion(ctx)
	}
	switch err = cmp.Or(err, rp.finish(records.mapping.notes())); {
	case ctx.Err() != nil:
		fmt.Fprintln(rp.stderr, "The import was interrupted: run the same command again to continue.")
	case err != nil && !im.check:
		fmt.Fprintln(rp.stderr, "The import has stopped. Rows that were in progress are not counted, and may have been written.")
	case err == nil && (rp.refused > 0 || im.check && rp.different > 0):
		return program.ExitStatus(1)
	}
	return err
}

func isSameFile(source io.Reader, path string) bool {
	file, _ := source.(*os.File)
	a, _ := file.Stat() // SameFile is false after any error
	b, _ := os.Stat(path)
	return os.SameFile(a, b)
}
