package input

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
)

// These are the limits on the size of one row, in bytes.
const (
	MaxCSVRow  = 16 << 20
	MaxJSONRow = 64 << 20
)

// Options describes the input. A Reader detects what is left empty.
type Options struct {
	Columns   []string // the columns that the header of CSV must have
	Delimiter string   // one ASCII character, or "tab"
	Encoding  string   // a label of the WHATWG Encoding Standard; a byte order mark takes precedence
	Decimal   string   // "." or ","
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
	Missing bool // The cell is empty and has no quotes, which is how Postgres writes NULL.
}

// Reader reads rows. Only one goroutine may call Next; any may call the other methods.
type Reader struct {
	table
	in      countingReader
	size    int64
	decimal string
	next    func() (Row, error)
}

// NewReader detects the form of in from its first 64 KiB, and reads the header if it is CSV.
func NewReader(in io.Reader, options Options) (*Reader, error) {
	delimiter := strings.NewReplacer("tab", "\t", `\t`, "\t").Replace(options.Delimiter)
	if len(delimiter) > 1 || strings.ContainsAny(delimiter, "\"\r\n\ufffd") {
		return nil, fmt.Errorf(`--delimiter must be "tab" or one ASCII character such as ";", not %q`, options.Delimiter)
	}
	if mark := options.Decimal; mark != "" && mark != "." && mark != "," {
		return nil, fmt.Errorf(`--decimal must be "." or ",", not %q`, mark)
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
	switch {
	case documentStart.MatchString(r.unread):
		r.next = (&document{source: &r.source}).nextObject
	case linesStart.MatchString(r.unread):
		r.next = r.nextJSONLine
	default:
		r.next = r.nextCells
		if err := r.readHeader(delimiter, options.Columns); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// Next returns the next row that is not empty, or io.EOF. After any other error, the rest cannot be read.
func (r *Reader) Next() (Row, error) { return r.next() }

// IsJSON reports whether rows have an Object rather than Cells. An empty input counts as JSON.
func (r *Reader) IsJSON() bool { return r.columns == nil }

// Columns returns the names in the header, without the spaces around them.
func (r *Reader) Columns() []string { return r.columns }

// Index returns the position in Columns of the name that is equal to name under Fold, or -1.
func (r *Reader) Index(name string) int { return index(r.columns, name) }

// Notes returns a sentence for each guess about the input that the user should know of. Call it after the last Next.
func (r *Reader) Notes() (notes []string) {
	if r.headerAt > 1 {
		notes = append(notes, fmt.Sprintf("The header is in line %d. The lines above it were skipped.", r.headerAt))
	}
	if r.isWindows1252 {
		notes = append(notes, "The input is not UTF-8, and was read as Windows-1252. If that is wrong, import it again with --encoding.")
	}
	return notes
}

// Progress returns the bytes read and the size of the input, both before decompression. The size of a pipe is 0.
func (r *Reader) Progress() (read, total int64) { return r.in.count.Load(), r.size }
