package input

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

var (
	// copyEscape matches the escapes that COPY FROM reads, and copyOutput the lines that COPY TO can write.
	copyEscape = regexp.MustCompile(`\\([0-7]{1,3}|x[[:xdigit:]]{1,2}|.)`)
	copyOutput = regexp.MustCompile(`^(?:(?:\\N|(?:[^\\\t]|\\[\\bfnrtv])*)(?:\t|$))*$`)
	// doubledEscape matches an escape of JSON as COPY writes it.
	doubledEscape = regexp.MustCompile(`\\\\([nrt\\]|u[[:xdigit:]]{4})`)
	// literalBackslash matches lines in which a backslash is probably text: after a drive, a server or a domain of
	// Windows, in JSON, or before a letter that would make it a rare control character.
	literalBackslash = regexp.MustCompile(`(\b[A-Za-z]:|(^|\t)"?(\\\\[\w.-]+|[A-Z]{2,}|\.\.?|[{\[][^\t\\]*))\\[nt]|[^\\]\\[bfrv]\w`)
)

// detectQuoting decides from the lines in the window whether a table is CSV. Two other formats look like it, and do not
// quote values: the text format of COPY, which only a null identifies, and the lists with | of psql -A and sqlite3.
func (t *table) detectQuoting() {
	tabs := t.delimiter == '\t' || len(t.names) == 1
	if !tabs && t.delimiter != '|' || strings.Contains(t.header, `"`) {
		return
	}
	hasNull := false
	for line := range strings.Lines(strings.ReplaceAll(t.unread, "\r", "\n")) {
		text := strings.TrimSuffix(line, "\n")
		if text == line && t.err == nil || strings.TrimSpace(text) == "" || text == `\.` || psqlFooter.MatchString(text) {
			continue
		}
		if !t.fitsUnquoted(text) {
			return
		}
		hasNull = hasNull || strings.Contains("\t"+text+"\t", "\t\\N\t")
	}
	if t.isCopy, t.mayBeUnquoted = tabs && hasNull, true; t.isCopy {
		t.delimiter = '\t'
		t.notes.Add("format", "The input was read in the text format of COPY. If that is wrong, add --format csv.")
	}
}

// fitsUnquoted reports whether line is a whole row in the format without quotes that has the table's delimiter.
func (t *table) fitsUnquoted(line string) bool {
	if t.delimiter == '|' {
		return strings.Count(line, "|") == len(t.names)-1
	}
	return strings.Count(line, "\t") == len(t.names)-1 && (!strings.Contains(line, `\`) || copyOutput.MatchString(line))
}

// checkQuoting handles a row that has another meaning if the input is not CSV. It returns an error if reading it as CSV
// would probably garble escapes or join rows, and otherwise adds a note.
func (t *table) checkQuoting(raw string, malformed error) error {
	if !t.mayBeUnquoted || raw == "" {
		return nil
	}
	if malformed != nil {
		raw = raw[:lineLength(raw)]
	}
	for line := range strings.SplitSeq(raw, "\n") {
		if !t.fitsUnquoted(line) {
			t.mayBeUnquoted = false
			return nil
		}
	}
	d, remedy := string(t.delimiter), "if it is in the text format of COPY, add --format copy"
	if d == "|" {
		remedy = "if it is a list of psql or sqlite3, export it again as CSV"
	}
	switch hasEscapes := d != "|" && strings.Contains(raw, `\`); {
	case strings.Contains(raw, "\n"), hasEscapes && !t.notes.Has("backslash") && !literalBackslash.MatchString(raw):
		return fmt.Errorf("line %d has quotes or backslashes whose meaning depends on the format of the input: %s; otherwise add --format csv", t.line, remedy)
	case hasEscapes:
		t.notes.Add("backslash", "The input was read as CSV, which keeps backslashes, first in line %d; %s.", t.line, remedy)
	case t.notes.Has("format"):
	case strings.Contains(d+raw, d+`"`), d == "\t" && strings.Contains(d+raw+d, d+d):
		t.notes.Add("format", "The input was read as CSV, which drops quotes and empty cells, first in line %d; %s.", t.line, remedy)
	}
	return nil
}

// noteCopiedJSON adds a note if a JSON row looks as if COPY had doubled the backslashes of its escapes.
func noteCopiedJSON(row Row, notes *Notes) {
	if strings.Contains(row.Raw, `\\`) && !notes.Has("backslash") && doubledEscape.MatchString(row.Raw) &&
		!strings.Contains(strings.ReplaceAll(row.Raw, `\\`, ""), `\`) {
		notes.Add("backslash", "Line %d has doubled backslashes. If COPY wrote this JSON, its texts are garbled: export it with psql -At instead.", row.Line)
	}
}

// nextCopyRow reads a row in the text format of COPY.
func (t *table) nextCopyRow() (Row, error) {
	for t.unread != "" || t.err != io.EOF {
		row, err := t.takeLine(MaxCSVRow)
		if err != nil || row.Err != nil {
			return row, err
		}
		if strings.TrimSpace(row.Raw) == "" || row.Raw == `\.` || len(t.columns) > 1 && row.Raw == t.header {
			continue
		}
		if row.Cells, row.Err = splitCopyRow(row.Raw, t.delimiter); row.Err == nil {
			row.Cells, row.Err = t.namedCells(row.Cells)
		}
		if t.mayBeUnquoted { // The format was only detected, so the file may have been edited as a sheet.
			row.Err = cmp.Or(t.checkTotals(row.Raw), row.Err)
		}
		row.Err = cmp.Or(row.Err, t.markNulls(row))
		return row, nil
	}
	return Row{}, io.EOF
}

func splitCopyRow(line string, delimiter byte) (cells []Cell, err error) {
	for start, i := 0, 0; i <= len(line) && len(cells) < maxCells; i++ {
		if i < len(line) && line[i] != delimiter {
			if line[i] == '\\' {
				i++
			}
			continue
		}
		cell := copyCell(line[start:i])
		if !utf8.ValidString(cell.Text) {
			return nil, fmt.Errorf("the escapes in cell %d do not give UTF-8", len(cells)+1)
		}
		if cells, start = append(cells, cell), i+1; i == len(line) {
			return cells, nil
		}
	}
	return nil, fmt.Errorf("the row ends with a backslash, or has more than the limit of %d cells", maxCells)
}

func copyCell(text string) Cell {
	if text == `\N` {
		return Cell{Missing: true}
	}
	if !strings.Contains(text, `\`) {
		return Cell{Text: text}
	}
	return Cell{Text: copyEscape.ReplaceAllStringFunc(text, func(escape string) string {
		if i := strings.IndexByte("bfnrtv", escape[1]); i >= 0 {
			return "\b\f\n\r\t\v"[i : i+1]
		}
		if n, err := strconv.ParseUint("0"+escape[1:], 0, 16); err == nil { // The prefixes 0 and 0x select the base.
			return string([]byte{byte(n)})
		}
		return escape[1:]
	})}
}
