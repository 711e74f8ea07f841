package records

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/internal/rawjson"
)

// pageSize is the number of records or tags in one request, and of the rows of a table that are aligned together.
const pageSize = 1000

// output prints a table or JSON lines. After a write has failed, every flush returns that error.
type output struct {
	*bufio.Writer
	table *tabwriter.Writer // nil for JSON lines
	rows  int
	line  bytes.Buffer // reused for each JSON line
}

func newOutput(w io.Writer, forceJSON bool) *output {
	o := &output{Writer: bufio.NewWriterSize(w, 64<<10)}
	if terminal.IsTerminal(w) && !forceJSON {
		o.table = tabwriter.NewWriter(o.Writer, 9, 0, 2, ' ', 0)
	}
	return o
}

// print prints either object as JSON, or cells as a row of a table with the tab-separated header.
func (o *output) print(object any, header string, cells ...string) error {
	if o.rows++; o.table == nil {
		return o.printJSON(object)
	}
	if o.rows == 1 {
		fmt.Fprintln(o.table, header)
	}
	for i := range cells {
		cells[i] = terminal.Escape(strings.ReplaceAll(cells[i], "\n", `\n`))
	}
	if _, err := fmt.Fprintln(o.table, strings.Join(cells, "\t")); err != nil || o.rows%pageSize != 0 {
		return err
	}
	return o.flush()
}

func (o *output) flush() error {
	if o.table == nil {
		return o.Flush()
	}
	return cmp.Or(o.table.Flush(), o.Flush())
}

func (o *output) printJSON(object any) error {
	line := o.compactJSON(object)
	if needsEscape(line) || !utf8.Valid(line) {
		line = []byte(terminal.Escape(string(line)))
	}
	_, err := o.Write(append(line, '\n'))
	return err
}

// compactJSON encodes value. The next call overwrites the result.
func (o *output) compactJSON(value any) []byte {
	o.line.Reset()
	_ = rawjson.WriteLine(&o.line, value) // All values were decoded from JSON.
	return bytes.TrimSuffix(o.line.Bytes(), []byte{'\n'})
}

// needsEscape reports whether terminal.Escape would add an escape to text. Printable ASCII needs no decoding.
func needsEscape(text []byte) bool {
	i := slices.IndexFunc(text, func(c byte) bool { return c < ' ' || c > '~' })
	return i >= 0 && bytes.ContainsFunc(text[i:], terminal.NeedsEscape)
}

// recordLine is a record as get, list and export print it, and as import reads it.
type recordLine struct {
	client.Ref
	Value    json.RawMessage `json:"value,omitempty"`
	Tags     []string        `json:"tags,omitempty"`
	Text     string          `json:"text,omitempty"`
	Claimant string          `json:"claimant,omitempty"`
	Left     *int64          `json:"left,omitempty"`
	Frozen   int64           `json:"frozen,omitempty"`
	Expires  time.Time       `json:"expires,omitzero"`
	Unescape bool            `json:"unescape,omitempty"` // Value is printed with escapes that the stored value does not have.
}

// printItem prints a record. If brief is set, a table shows only the beginning of a long value.
func (o *output) printItem(class client.Class, item client.Item, brief bool) error {
	unescape := needsEscape(item.Value)
	line := recordLine{client.Ref{Class: class, Key: item.Key}, item.Value, item.Tags, item.Text, item.Claimant, nil, item.Frozen, item.Expires, unescape}
	if class == client.ClassStock {
		line.Left = new(item.Left)
	}
	if o.table == nil {
		return o.print(line, "")
	}
	value, expires := cmp.Or(string(item.Value), item.Text, item.Claimant), "never"
	switch class {
	case client.ClassStock:
		value = fmt.Sprintf("%d left, %d frozen", item.Left, item.Frozen)
	case client.ClassTags:
		value = fmt.Sprintf("(%d) %s", item.Size, o.compactJSON(item.Tags))
	}
	if !item.Expires.IsZero() {
		expires = item.Expires.Format(time.RFC3339)
	}
	if brief {
		value = shorten(value)
	}
	return o.print(nil, "KEY\tEXPIRES\tVALUE", item.Key, expires, value)
}

func shorten(text string) string {
	if short := fmt.Sprintf("%.60s", text); short != text {
		return short + "…"
	}
	return text
}
