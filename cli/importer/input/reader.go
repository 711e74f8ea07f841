package input

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

// These are the limits on the size of one row, in bytes.
const (
	MaxCSVRow  = 16 << 20
	MaxJSONRow = 64 << 20
)

// ErrNotJSON means that Options.Format is "json", and the input is something else.
var ErrNotJSON = errors.New("the input is not JSON")

// Options describes the input. A Reader detects what is left empty.
type Options struct {
	Columns   []string // the columns that the header of CSV must have; the first also identifies a JSON row
	Format    string   // "csv", "copy" for the text format of COPY, or "json" for JSON without type annotations
	Rows      string   // the path of the array of rows in a JSON object, such as "data.users"
	Nulls     []string // the spellings of a missing cell, besides the empty one
	Delimiter string   // one ASCII character, or "tab"
	Encoding  string   // a label of the WHATWG Encoding Standard; a byte order mark takes precedence
	Decimal   string   // "." or ","

	// IsUnused reports whether the caller skips a column of CSV, whose nulls then need no spelling. It may be nil.
	IsUnused func(column string) bool
}

// Row is a row of CSV or a JSON object. It stays valid after the next row is read.
type Row struct {
	Line   int             // the line on which the row begins, counted from 1
	Raw    string          // the row's text in UTF-8, without the line end
	Cells  []Cell          // for CSV, one cell for each of Reader.Columns
	Object json.RawMessage // for JSON, a valid object
	Err    error           // why the row is bad
}

// Cell is a value in a row of CSV.
type Cell struct {
	Text    string
	Missing bool // The cell spells null. In CSV, an empty cell without quotes does.
	quoted  bool
}

// Reader reads rows. It is not safe for concurrent use.
type Reader struct {
	table
	in      countingReader
	size    int64
	decimal string
	next    func() (Row, error)
}

// normalize validates the options, and replaces the name of a delimiter with its character.
func (o *Options) normalize() error {
	if o.Delimiter == "tab" || o.Delimiter == `\t` || o.Delimiter == "" && o.Format == "copy" {
		o.Delimiter = "\t"
	}
	switch {
	case len(o.Delimiter) > 1 || strings.ContainsAny(o.Delimiter, "\"\r\n\ufffd"):
		return fmt.Errorf(`--delimiter must be "tab" or one ASCII character such as ";", not %q`, o.Delimiter)
	case !slices.Contains([]string{"", ".", ","}, o.Decimal):
		return fmt.Errorf(`--decimal must be "." or ",", not %q`, o.Decimal)
	case !slices.Contains([]string{"", "csv", "copy", "json"}, o.Format):
		return fmt.Errorf("--format must be csv, copy or json, not %q; the JSON of MongoDB and DynamoDB needs no flag", o.Format)
	}
	return nil
}

// NewReader detects the form of in from its first 64 KiB, and advances to the first row.
func NewReader(in io.Reader, options Options) (*Reader, error) {
	if err := options.normalize(); err != nil {
		return nil, err
	}
	r := &Reader{in: countingReader{Reader: in}, decimal: options.Decimal}
	if file, ok := in.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			r.size = info.Size()
		}
	}
	if err := r.open(&r.in, options.Encoding); err != nil {
		return nil, err
	}
	switch isJSON := documentStart.MatchString(r.unread) || linesStart.MatchString(r.unread); {
	case strings.TrimSpace(r.unread) == "", isJSON && options.Format != "csv" && options.Format != "copy":
		return r, r.startJSON(options)
	case options.Format == "json", options.Rows != "":
		return nil, ErrNotJSON
	}
	return r, r.startTable(options)
}

func (r *Reader) startJSON(options Options) error {
	r.notes = &Notes{}
	d := &document{source: &r.source, notes: r.notes}
	if err := d.enterEnvelope(options); err != nil {
		return err
	}
	if r.next = r.nextJSONLine; d.envelope != "" || documentStart.MatchString(r.unread) {
		r.next = d.nextObject
	}
	if options.Format != "json" {
		r.next = (&annotatedRows{read: r.next, notes: r.notes}).next
	}
	return nil
}

func (r *Reader) startTable(options Options) error {
	if err := r.readHeader(options.Delimiter, options.Columns); err != nil {
		return err
	}
	r.notes, r.nulls, r.isCopy = &Notes{}, options.Nulls, options.Format == "copy"
	for _, column := range r.columns {
		r.unused = append(r.unused, options.IsUnused != nil && options.IsUnused(column))
	}
	if r.headerAt > 1 {
		r.notes.Add("header", "The header is in line %d. The lines above it were skipped.", r.headerAt)
	}
	if options.Format == "" {
		r.detectQuoting()
	}
	if r.next = r.nextCells; r.isCopy {
		r.next = r.nextCopyRow
	}
	return nil
}

// Next returns the next row that is not empty, io.EOF or ErrIdle. After any other error, the rest cannot be read.
func (r *Reader) Next() (Row, error) {
	row, err := r.next()
	if r.isWindows1252 {
		r.notes.Add("encoding", "The input is not UTF-8, and was read as Windows-1252. If that is wrong, import it again with --encoding.")
	}
	return row, err
}

// IsJSON reports whether rows have an Object rather than Cells. An empty input counts as JSON.
func (r *Reader) IsJSON() bool { return r.columns == nil }

// Columns returns the names in the header, without the spaces around them.
func (r *Reader) Columns() []string { return r.columns }

// Index returns the position in Columns of the name that is equal to name under Fold, or -1.
func (r *Reader) Index(name string) int { return index(r.columns, name) }

// Notes returns the notes on the rows so far. The caller may add its own.
func (r *Reader) Notes() *Notes { return r.notes }

// Progress returns the bytes read and the size of the input, both before decompression. The size of a pipe is 0.
func (r *Reader) Progress() (read, total int64) { return r.in.count.Load(), r.size }
