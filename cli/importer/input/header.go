package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

const maxHeaderLine = 50

var (
	delimiterLine = regexp.MustCompile(`^"?(?i:sep)=([\t -!#-~])"?[,;\t ]*[\r\n]`)
	headerRule    = regexp.MustCompile(`^([-+|: ]*---[-+|: ]*[\r\n]|┌─)`)
)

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
	missing, window := needed, t.unread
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
	case t.columns == nil, strings.Contains(t.header, "\x00"), t.unread == "" && t.err == nil && !strings.HasSuffix(window, "\n"):
		return errors.New("the input is not JSON, and has no CSV header in its first 64 KiB; save it as CSV, or set --encoding")
	case headerRule.MatchString(t.unread), len(missing) > 0 && headerRule.MatchString(window):
		return errors.New("the input is a table aligned for reading; write it as CSV, for example with sqlite3 -csv -header or psql --csv")
	case len(missing) > 0:
		return fmt.Errorf("the header %.200q has no column %q; check the name, set --delimiter, or export the table as CSV with a header", t.header, missing[0])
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
