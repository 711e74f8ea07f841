package report

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/pangea-db/pangea/gen/measure"
)

// Table is a table of results, with cells that are already formatted.
type Table struct {
	Caption string     `json:"caption,omitempty"`
	Header  []string   `json:"header"`
	Rows    [][]string `json:"rows"`
}

// Add appends a row, formatting each cell with fmt.Sprint. A slice is expanded into one cell per element.
func (t *Table) Add(cells ...any) {
	var row []string
	for _, cell := range cells {
		switch several := cell.(type) {
		case []string:
			row = append(row, several...)
		case []any:
			for _, one := range several {
				row = append(row, fmt.Sprint(one))
			}
		default:
			row = append(row, fmt.Sprint(cell))
		}
	}
	t.Rows = append(t.Rows, row)
}

// Print writes the table for a person at a terminal.
func (t Table) Print(out io.Writer) {
	fmt.Fprintf(out, "%s\n", strings.TrimSpace(t.Caption+"\n"+t.writer().Render()))
}

// Markdown returns the table as Markdown, without its caption.
func (t Table) Markdown() string { return t.writer().RenderMarkdown() }

// writer returns a table writer that aligns numeric columns to the right and text to the left.
func (t Table) writer() table.Writer {
	w := measure.NewTable(toTableRow(t.Header)...)
	figure := regexp.MustCompile(`^[-+]?\d\S*( [a-zA-Z%µ]{1,2})?( \(.*\))?$`)
	var columns []table.ColumnConfig
	for i := 1; i < len(t.Header); i++ { // the first column names the row
		if t.mostCellsMatch(figure, i) {
			columns = append(columns, table.ColumnConfig{Number: i + 1, Align: text.AlignRight, AlignHeader: text.AlignRight})
		}
	}
	w.SetColumnConfigs(columns)
	for _, cells := range t.Rows {
		w.AppendRow(toTableRow(cells))
	}
	return w
}

// mostCellsMatch reports whether most non-empty cells of the column match pattern.
func (t Table) mostCellsMatch(pattern *regexp.Regexp, column int) bool {
	balance := 0
	for _, cells := range t.Rows {
		switch {
		case column >= len(cells) || cells[column] == "":
		case pattern.MatchString(cells[column]):
			balance++
		default:
			balance--
		}
	}
	return balance > 0
}

func toTableRow(cells []string) table.Row {
	r := make(table.Row, len(cells))
	for i, c := range cells {
		r[i] = c
	}
	return r
}

// OnOff formats a setting as "on" or "off".
func OnOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// YesNo formats ok as "yes" or "NO". The capitals make a failure stand out.
func YesNo(ok bool) string {
	if ok {
		return "yes"
	}
	return "NO"
}

// Seconds formats d in seconds, without a unit.
func Seconds(d time.Duration) string { return fmt.Sprintf("%.2f", d.Seconds()) }

// Milliseconds formats d in milliseconds, without a unit.
func Milliseconds(d time.Duration) string { return fmt.Sprintf("%.1f", 1000*d.Seconds()) }
