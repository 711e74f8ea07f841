package importer

import (
	"errors"
	"fmt"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/client"
)

func flags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "class", Usage: "`CLASS` of the records, unless the file is an export: " + classNames},
		&cli.StringFlag{Name: "key", Usage: "`TEMPLATE` of the key, such as 'account:{id}'"},
		&cli.StringFlag{Name: "value", Usage: "`TEMPLATE` of the value, tag or claimant", DefaultText: "all columns, for profile and prefs"},
		&cli.StringFlag{Name: "expires", Usage: "`TEMPLATE` of the time of expiry, such as '{valid_until}'"},
		&cli.StringFlag{Name: "epoch", Usage: "read --expires as a number of this `UNIT` since 1970: s or ms"},
		&cli.StringSliceFlag{Name: "number", Usage: "`COLUMNS` that have numbers"},
		&cli.StringSliceFlag{Name: "bool", Usage: "`COLUMNS` that have true or false"},
		&cli.StringSliceFlag{Name: "json", Usage: "`COLUMNS` that have JSON"},
		&cli.StringSliceFlag{Name: "array", Usage: "`COLUMNS` that have arrays of Postgres or JSON"},
		&cli.StringSliceFlag{Name: "text", Usage: "`COLUMNS` that have text, even if it looks like an array or a rounded number"},
		&cli.StringSliceFlag{Name: "ignore", Usage: "`COLUMNS` that do not become fields"},
		&cli.BoolFlag{Name: "keep-names", Usage: `do not turn a column such as "First Name" into the field first_name`},
		&cli.BoolFlag{Name: "merge", Usage: "keep the fields of prefs that the input does not name, instead of removing them"},
		&cli.BoolFlag{Name: "dry-run", Usage: "only print the first 10 records as they would be stored; needs no region"},
		&cli.BoolFlag{Name: "check", Usage: "only list the differences, and exit with 1 if there are any"},
		&cli.BoolFlag{Name: "restock", Usage: "raise a stock even if it has sales"},
		&cli.BoolFlag{Name: "keep-going", Usage: "continue even if the first rows are all bad, or all lack the member of --expires"},
		&cli.StringFlag{Name: "rejects", Usage: "`FILE` for the refused rows", DefaultText: "INPUT.rejects.ndjson"},
		&cli.StringFlag{Name: "format", Usage: "`FORMAT`: csv, copy (the text format of COPY), or json (keeps the type annotations of MongoDB and DynamoDB)", DefaultText: "detected"},
		&cli.StringFlag{Name: "rows", Usage: "`PATH` of the array of rows in a JSON object, such as data.users", DefaultText: "detected"},
		&cli.StringSliceFlag{Name: "null", Usage: "`TEXTS` of cells that have no value, such as NULL"},
		&cli.StringFlag{Name: "delimiter", Usage: "`CHARACTER` between cells, or tab", DefaultText: "detected"},
		&cli.StringFlag{Name: "encoding", Usage: "`NAME` of the file's encoding", DefaultText: "detected"},
		&cli.StringFlag{Name: "decimal", Usage: "decimal `MARK`: a point or a comma", DefaultText: "detected"},
		&cli.DurationFlag{Name: "timeout", Usage: "how long to wait for a request; it is then retried for twice as long without progress", Value: defaultTimeout},
	}
}

// inputOptions returns what the flags say about the form of the input.
func inputOptions(c *cli.Command, m *mapping) input.Options {
	options := input.Options{
		Columns: m.columns(), Format: strings.ToLower(c.String("format")), Rows: c.String("rows"), Nulls: c.StringSlice("null"),
		Delimiter: c.String("delimiter"), Encoding: c.String("encoding"), Decimal: c.String("decimal"), IsUnused: m.isUnused,
	}
	if m.class == "" { // The values of an export are stored as they are.
		options.Format = "json"
	}
	return options
}

func mappingFromFlags(c *cli.Command) (*mapping, error) {
	m := &mapping{
		class: client.Class(strings.ToLower(c.String("class"))), keepNames: c.Bool("keep-names"), epoch: c.String("epoch"),
		flagByColumn: map[string]string{}, folded: map[string]string{},
		numbers: map[string]*input.NumberColumn{}, found: map[string]bool{}, values: columnValues{},
	}
	if c.NArg() != 1 {
		return nil, errors.New("name one file, or - for standard input")
	}
	if c.Bool("dry-run") && c.Bool("check") {
		return nil, errors.New("give either --dry-run or --check")
	}
	for flag, into := range map[string]*template{"key": &m.key, "value": &m.value, "expires": &m.expires} {
		var err error
		if *into, err = parseTemplate(c.String(flag)); err != nil {
			return nil, fmt.Errorf("--%s: %w", flag, err)
		}
	}
	for _, flag := range []string{"number", "bool", "json", "array", "text", "ignore"} {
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
	case m.epoch != "" && (m.expires == nil || m.epoch != "s" && m.epoch != "ms"):
		return errors.New("--epoch must be s or ms, and needs --expires")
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
