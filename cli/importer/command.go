package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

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
pangea import users.csv --class handle --key '{handle}' --value 'account:{id}'`,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "class", Usage: "`CLASS` of the records, unless the file is an export: " + classNames},
			&cli.StringFlag{Name: "key", Usage: "`TEMPLATE` of the key, such as 'account:{id}'"},
			&cli.StringFlag{Name: "value", Usage: "`TEMPLATE` of the value, tag or claimant", DefaultText: "all columns, for profile and prefs"},
			&cli.StringFlag{Name: "expires", Usage: "`TEMPLATE` of the time of expiry, such as '{valid_until}'"},
			&cli.StringSliceFlag{Name: "number", Usage: "`COLUMNS` that have numbers"},
			&cli.StringSliceFlag{Name: "bool", Usage: "`COLUMNS` that have true or false"},
			&cli.StringSliceFlag{Name: "json", Usage: "`COLUMNS` that have JSON"},
			&cli.StringSliceFlag{Name: "ignore", Usage: "`COLUMNS` that do not become fields"},
			&cli.BoolFlag{Name: "keep-names", Usage: `do not turn a column such as "First Name" into the field first_name`},
			&cli.BoolFlag{Name: "merge", Usage: "keep the fields of prefs that the input does not name, instead of removing them"},
			&cli.BoolFlag{Name: "check", Usage: "only list the differences, and exit with 1 if there are any"},
			&cli.BoolFlag{Name: "restock", Usage: "raise a stock even if it has sales"},
			&cli.StringFlag{Name: "rejects", Usage: "`FILE` for the refused rows", DefaultText: "INPUT.rejects.ndjson"},
			&cli.StringFlag{Name: "delimiter", Usage: "`CHARACTER` between cells, or tab", DefaultText: "detected"},
			&cli.StringFlag{Name: "encoding", Usage: "`NAME` of the file's encoding", DefaultText: "detected"},
			&cli.StringFlag{Name: "decimal", Usage: "decimal `MARK`: a point or a comma", DefaultText: "detected"},
			&cli.DurationFlag{Name: "timeout", Usage: "how long to wait for a request, and then to retry it", Value: 10 * time.Second},
		},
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
	options := input.Options{Columns: m.columns(), Delimiter: c.String("delimiter"), Encoding: c.String("encoding"), Decimal: c.String("decimal")}
	if m.reader, err = input.NewReader(source, options); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if m.class == "" && !m.reader.IsJSON() {
		return fmt.Errorf("%s is not an export: say what its rows are, as in --class prefs --key 'account:{id}'", path)
	}
	if text := c.String("value"); m.value != nil && m.value.columns() == nil && m.reader.Index(text) >= 0 {
		return fmt.Errorf("--value would give every record the text %q: for the column, write '{%s}'", text, text)
	}
	return importRows(ctx, c, m, &report{
		stdout: c.Root().Writer, stderr: c.Root().ErrWriter, progress: terminal.StartProgress(c.Root().ErrWriter, "rows"),
		check: c.Bool("check"), inputPath: path, rejectsPath: c.String("rejects"), reasons: map[string]*reasonCount{},
	})
}

// importRows connects, runs the import, and prints its summary.
func importRows(ctx context.Context, c *cli.Command, m *mapping, rp *report) error {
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
	im := &importer{mapping: m, report: rp, check: rp.check, merge: c.Bool("merge"), restock: c.Bool("restock"), retryFor: cfg.Timeout}
	im.session, _ = db.Session("") // the empty vector is valid
	if im.keys, err = newKeyIndex(); err != nil {
		return err
	}
	defer im.keys.file.Close()
	if err = im.run(ctx); err == nil && !im.check {
		err = im.waitForSecondRegion(ctx)
	}
	switch err = cmp.Or(err, rp.finish(m.notes())); {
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

func mappingFromFlags(c *cli.Command) (*mapping, error) {
	m := &mapping{
		class: client.Class(strings.ToLower(c.String("class"))), keepNames: c.Bool("keep-names"),
		flagByColumn: map[string]string{}, folded: map[string]string{},
	}
	if c.NArg() != 1 {
		return nil, errors.New("name one file, or - for standard input")
	}
	for flag, into := range map[string]*template{"key": &m.key, "value": &m.value, "expires": &m.expires} {
		var err error
		if *into, err = parseTemplate(c.String(flag)); err != nil {
			return nil, fmt.Errorf("--%s: %w", flag, err)
		}
	}
	for _, flag := range []string{"number", "bool", "json", "ignore"} {
		for _, name := range c.StringSlice(flag) {
			if other := m.flagByColumn[input.Fold(name)]; other != "" && other != flag {
				return nil, fmt.Errorf("both --%s and --%s name the column %q", other, flag, name)
			}
			m.flagByColumn[input.Fold(name)] = flag
		}
	}
	switch column := m.value.onlyColumn(); {
	case column == "":
	case m.class == client.ClassCounter, m.class == client.ClassStock:
		m.flagByColumn[column] = "number"
	case m.class == client.ClassPrefs:
		m.flagByColumn[column] = "json"
	}
	return m, m.validate()
}

// validate refuses combinations of flags that cannot describe records.
func (m *mapping) validate() error {
	switch {
	case m.class == "" && len(m.key)+len(m.value)+len(m.expires)+len(m.flagByColumn) == 0:
	case contentMember(m.class) == "":
		return errors.New("--class must be " + classNames)
	case m.key == nil || m.key.columns() == nil && m.class != client.ClassTags:
		return errors.New("--key must name a column in braces, such as 'account:{id}'")
	case m.value == nil && m.class != client.ClassProfile && m.class != client.ClassPrefs:
		return fmt.Errorf("the class %s needs --value, such as '{column}'", m.class)
	case m.expires != nil && !canExpire(m.class):
		return fmt.Errorf("a %s cannot expire: omit --expires", m.class)
	}
	return nil
}
