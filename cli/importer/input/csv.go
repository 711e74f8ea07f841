package input

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

const (
	maxHeaderLine = 50
	maxCells      = 16384 // as in Excel
)

var (
	delimiterLine = regexp.MustCompile(`^"?(?i:sep)=([\t -!#-~])"?[,;\t ]*[\r\n]`)
	psqlFooter    = regexp.MustCompile(`^\(\d+ rows?\)\s*$`)
	headerRule    = regexp.MustCompile(`^[-+|: ]*---[-+|: ]*[\r\n]`)
	textFormula   = regexp.MustCompile(`^="([^"]*)"$`) // Exports for Excel write ="007", so that it keeps the zeros.
	totalsLabel   = regexp.MustCompile(`^[,;\t ]*((Grand )?Totals?|GRAND TOTAL|TOTALS?|Sum|SUM|Summe|Gesamt):? *[,;\t]`)

	errQuote = errors.New(`a quoted cell does not end with a quote; close it, and write a quote within it as ""`)
)

// table reads CSV.
type table struct {
	source
	delimiter byte
	header    string
	headerAt  int      // the line of the header
	names     []string // the cells of the header, including empty ones
	columns   []string // the names that are not empty
	padded    bool     // A space follows each delimiter of the header, so it is not part of a value either.
	width     int      // the number of cells of the header or of the first row, whichever has more
}

// Fold returns the form in which the names of columns are compared: "User ID" and "user-id" become "user_id".
func Fold(name string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(strings.ToLower(norm.NFKC.String(name)), "-", "_")), "_")
}

func index(columns []string, name string) int {
	name = Fold(name)
	return slices.IndexFunc(columns, func(column string) bool { return Fold(column) == name })
}

// readHeader advances past the header: the first row that has the needed columns, preferring one with several names.
func (t *table) readHeader(delimiters string, needed []string) error {
	if match := delimiterLine.FindStringSubmatch(t.unread); match != nil {
		delimiters = cmp.Or(delimiters, match[1])
		t.take(lineLength(t.unread))
	}
	missing := needed
	for ahead := t.source; ahead.line <= maxHeaderLine && (len(missing) > 0 || len(t.columns) < 2) && ahead.unread != ""; {
		for _, delimiter := range []byte(cmp.Or(delimiters, ",;\t|")) {
			candidate := tableAt(ahead, delimiter)
			absent := slices.DeleteFunc(slices.Clone(needed), func(name string) bool { return index(candidate.columns, name) >= 0 })
			if len(absent) < len(missing) || len(absent) == len(missing) && len(candidate.columns) > len(t.columns) {
				*t, missing = candidate, absent
			}
		}
		ahead.take(lineLength(ahead.unread))
	}
	switch {
	case t.columns == nil, strings.Contains(t.header, "\x00"), t.unread == "" && t.err == nil:
		return errors.New("the input is not JSON, and has no CSV header in its first 64 KiB; save it as CSV, or set --encoding")
	case len(missing) > 0:
		return fmt.Errorf("the header %.200q has no column %q; check the name, or set --delimiter", t.header, missing[0])
	case headerRule.MatchString(t.unread):
		return errors.New("the input is a table aligned for reading; write it as CSV, for example with psql --csv")
	}
	seen := map[string]bool{}
	for _, name := range t.columns {
		if seen[Fold(name)] {
			return fmt.Errorf("the header has two columns named %q; rename or remove one", name)
		}
		seen[Fold(name)] = true
	}
	return nil
}

// tableAt returns the table whose header is the next row of s. It has no columns if that row is malformed.
func tableAt(s source, delimiter byte) table {
	t := table{source: s, delimiter: delimiter, headerAt: s.line}
	_, n, _ := t.split(t.unread)
	t.header = t.takeRow(n).Raw
	cells, _, _ := t.split(t.header)
	for i, cell := range cells {
		name := strings.TrimSpace(cell.Text)
		if i == 0 && name == "" && strings.Trim(t.header, `" `+string(delimiter)) != "" { // pandas and R write their index so
			name = "column_1"
		}
		if t.names = append(t.names, name); name != "" {
			t.columns = append(t.columns, name)
		}
	}
	t.padded = len(cells) > 1 && strings.Count(t.header, string(delimiter)+" ") >= len(cells)-1
	return t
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
			row.Err = cmp.Or(t.checkAmbiguous(row.Raw), row.Err)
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

// checkAmbiguous refuses a row that probably does not mean what its cells say. Quotes show that it does.
func (t *table) checkAmbiguous(raw string) error {
	switch {
	case len(t.columns) > 1 && t.err == io.EOF && strings.TrimLeft(t.unread, ",; \t\r\n") == "" && totalsLabel.MatchString(raw):
		return errors.New("the last row looks like a row of totals; remove it or, if it is data, put its first value in quotes")
	case t.delimiter == '\t' && strings.Contains("\t"+raw+"\t", "\t\\N\t"):
		return errors.New(`\N is a null in the text format of Postgres and MySQL; dump the table as CSV or, if it is text, put it in quotes`)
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
			n = lengthBefore(rest, t.delimiter)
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
