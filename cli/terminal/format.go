package terminal

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
)

var shellSafePathPattern = regexp.MustCompile(`^[\w./][\w./-]*$`)

// ShellPath formats path for pasting into a shell: relative to the working directory if it is below it, and quoted if
// necessary.
func ShellPath(path string) string {
	if here, err := os.Getwd(); err == nil {
		if below, err := filepath.Rel(here, path); err == nil && filepath.IsLocal(below) {
			path = below
		}
	}
	if shellSafePathPattern.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}

// NewTable returns a table in the style of all commands. Its Render method also prints the table to out, unless out is
// nil.
func NewTable(out io.Writer, header ...any) table.Writer {
	t := table.NewWriter()
	t.SetOutputMirror(out)
	t.SetStyle(table.StyleLight)
	t.AppendHeader(header)
	return t
}
