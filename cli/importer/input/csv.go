package input

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

const maxCells = 16384 // as in Excel

var (
	psqlFooter  = regexp.MustCompile(`^\(\d+ rows?\)\s*$`)
	textFormula = regexp.MustCompile(`^="([^"]*)"$`) // Exports for Excel write ="007", so that it keeps the zeros.
	totalsLabel = regexp.MustCompile(`^[,;\t ]*((Grand )?Totals?|GRAND TOTAL|TOTALS?|Sum|SUM|Summe|Gesamt):? *[,;\t]`)

	errQuote = errors.New(`a quoted cell does not end with a quote; close it, and write a quote within it as ""`)
)

// table reads CSV, or the text format of COPY.
type table struct {
	source
	delimiter byte
	header    string
	headerAt  int      // the line of the header
	names     []string // the cells of the header, including empty ones
	columns   []string // the names that are not empty
	padded    bool     // A space follows each delimiter of the header, so it is not part of a value either.
	width     int      // the number of cells of the header or of the first row, whichever has more
	nulls     []string // Options.Nulls
	unused    []bool   // for each column, the result of Options.IsUnused
	notes     *Notes

	isCopy        bool // The input is in the text format of COPY.
	mayBeUnquoted bool // No option names the format, and the beginning of the input fits a format in which quotes are text.
}

func (t *table) nextCells() (Row, error) {
	for t.unread != "" || t.err != io.EOF {
		var malformed error
		n, err := t.measure(func(text string) (n int) {
			_, n, malformed = t.split(text)
			return n
		}, MaxCSVRow)
		if err != nil {
			return Row{}, err
		}
		if n > MaxCSVRow {
			malformed = fmt.Errorf("a quote is not closed within the limit of %d MiB for a row", MaxCSVRow>>20)
		}
		if err := t.checkQuoting(t.unread[:n], malformed); err != nil {
			return Row{}, err
		}
		if malformed != nil { // Only one line is rejected, so that a stray quote does not hide the rows after it.
			row, err := t.takeLine(MaxCSVRow)
			row.Err = cmp.Or(row.Err, malformed)
			return row, err
		}
		row := t.takeRow(n)
		cells, _, err := t.split(row.Raw)
		if row.Err = cmp.Or(row.Err, err); row.Err != nil {
			return row, nil
		}
		if t.isData(row.Raw, cells) {
			row.Cells, row.Err = t.namedCells(cells)
			row.Err = cmp.Or(t.checkTotals(row.Raw), row.Err, t.markNulls(row))
			return row, nil
		}
	}
	return Row{}, io.EOF
}

// isData returns false for an empty row, for the footer of psql, and for the header that joined files repeat.
func (t *table) isData(raw string, cells []Cell) bool {
	if len(t.columns) > 1 && raw == t.header {
		return false
	}
	if len(cells) == 1 && psqlFooter.MatchString(raw) {
		return len(t.columns) == 1 && strings.TrimSpace(t.unread) != ""
	}
	return raw == `""` || slices.ContainsFunc(cells, func(cell Cell) bool { return strings.TrimSpace(cell.Text) != "" })
}

// checkTotals refuses a last row that probably sums up the others. Quotes show that it does not.
func (t *table) checkTotals(raw string) error {
	if len(t.columns) > 1 && t.err == io.EOF && strings.TrimLeft(t.unread, ",; \t\r\n") == "" && totalsLabel.MatchString(raw) {
		remedy := "put its first value in quotes"
		if t.isCopy {
			remedy = "add --format copy"
		}
		return errors.New("the last row looks like a row of totals; remove it or, if it is data, " + remedy)
	}
	return nil
}

// markNulls makes the cells missing that spell null. If the options name no spelling, it reports the usual ones.
func (t *table) markNulls(row Row) error {
	for i, cell := range row.Cells {
		switch {
		case cell.quoted:
		case slices.Contains(t.nulls, cell.Text):
			row.Cells[i] = Cell{Missing: true}
		case len(t.nulls) > 0, t.isCopy, t.unused[i]:
		case cell.Text == `\N`:
			return errors.New(`\N is how Postgres and MySQL write null; add --null '\N' or, if it is text, --null ''`)
		case slices.Contains([]string{"NULL", "null", "#N/A", "NA", "NaN", "None"}, cell.Text):
			t.notes.Add(cell.Text, "%s was read as text, first in line %d. If it means no value, add --null '%[1]s'.", cell.Text, row.Line)
		}
	}
	return nil
}

// namedCells removes the cells of the columns without a name, which must be empty.
func (t *table) namedCells(cells []Cell) ([]Cell, error) {
	t.width = cmp.Or(t.width, max(len(t.names), len(cells)))
	named := cells[:0]
	for i, cell := range cells {
		if i < len(t.names) && t.names[i] != "" {
			named = append(named, cell)
		} else if i >= t.width || strings.TrimSpace(cell.Text) != "" {
			return nil, fmt.Errorf("the header has no name for cell %d; add one, or quote the values that contain %q", i+1, t.delimiter)
		}
	}
	if len(named) < len(t.columns) {
		return nil, fmt.Errorf("the row ends before the column %q", t.columns[len(named)])
	}
	return named, nil
}

// split returns the cells and the length of the row that begins text. With an error, the length is how far it read.
func (t *table) split(text string) ([]Cell, int, error) {
	cells := make([]Cell, 0, len(t.names))
	for rest := text; ; rest = rest[1:] {
		n := lengthBefore(rest, t.delimiter)
		cell, ok := Cell{Text: rest[:n]}, true
		if t.padded {
			cell.Text = strings.TrimPrefix(cell.Text, " ")
		}
		if strings.HasPrefix(strings.TrimLeft(cell.Text, " "), `"`) {
			cell.Text, rest, ok = unquote(strings.TrimLeft(rest, " "))
			n, cell.quoted = lengthBefore(rest, t.delimiter), true
			ok = ok && strings.TrimSpace(rest[:n]) == ""
		} else if strings.HasPrefix(cell.Text, "=") {
			cell.Text = textFormula.ReplaceAllString(cell.Text, "$1")
		} else {
			cell.Missing = cell.Text == ""
		}
		cells, rest = append(cells, cell), rest[n:]
		switch length := len(text) - len(rest); {
		case !ok:
			return nil, length, errQuote
		case len(cells) > maxCells:
			return nil, length, fmt.Errorf("the row has more than the limit of %d cells", maxCells)
		case rest == "" || rest[0] != t.delimiter:
			return cells, length, nil
		}
	}
}

// unquote returns the quoted value that begins text, and what follows its closing quote.
func unquote(text string) (value, rest string, closed bool) {
	for rest = text; strings.HasPrefix(rest, `"`); {
		if _, rest, closed = strings.Cut(rest[1:], `"`); !closed {
			return "", "", false
		}
	}
	return strings.ReplaceAll(text[1:len(text)-len(rest)-1], `""`, `"`), rest, true
}
