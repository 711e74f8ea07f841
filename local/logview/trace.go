package logview

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region/trace"
)

// ErrNoTrace means that no line has the trace id.
var ErrNoTrace = errors.New("no line has the trace")

// Limits of a search.
const (
	maxLine  = 64 << 10 // bytes; a longer line is skipped
	maxFound = 100_000  // lines
)

// Input is lines of any number of regions and routers, in any order.
type Input struct {
	Name string
	io.Reader
}

// ShowTrace shows the lines of a trace, and those of the entries that they name, in order.
func (v *View) ShowTrace(id string, inputs []Input) error {
	lines, err := find(id, inputs)
	if err != nil {
		return err
	}
	for _, l := range lines {
		v.width = max(v.width, len(l.part))
	}
	for _, l := range inOrder(lines) {
		if !v.json { // the user has given the id, and the part says the others
			l.attrs = slices.DeleteFunc(l.attrs, func(a slog.Attr) bool { return a.Key == trace.Key || a.Key == "region" || a.Key == "router" })
		}
		l.time = l.time.Local()
		if err := v.write(l); err != nil {
			return err
		}
	}
	return nil
}

// search collects the lines of a trace.
type search struct {
	id      string
	found   []line
	entries map[string]bool // that the lines with the id name
}

// find reads each input once, as it may be a pipe. The line that names an entry may come after the other lines of that entry, so
// these wait in a temporary file.
func find(id string, inputs []Input) ([]line, error) {
	later, err := os.CreateTemp("", "pangea-trace-")
	if err != nil {
		return nil, fmt.Errorf("make a temporary file: %w: set TMPDIR to a folder with room", err)
	}
	defer later.Close()
	_ = os.Remove(later.Name()) // it lasts while it is open
	s, kept := &search{id: id, entries: map[string]bool{}}, bufio.NewWriter(later)
	for _, in := range inputs {
		if err := eachLine(in, func(text string) error { return s.byID(text, kept) }); err != nil {
			return nil, fmt.Errorf("read %s: %w", in.Name, err)
		}
	}
	if len(s.found) == 0 {
		return nil, ErrNoTrace
	}
	if err := kept.Flush(); err != nil {
		return nil, fmt.Errorf("%w: set TMPDIR to a folder with room", err)
	}
	if _, err := later.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	err = eachLine(later, s.byEntry)
	return s.found, err
}

// byID takes a line that has the id, and keeps one for later that may be about an entry.
func (s *search) byID(text string, later *bufio.Writer) error {
	if !strings.Contains(text, s.id) {
		if strings.Contains(text, "seq") {
			_, _ = later.WriteString(text + "\n") // Flush has the error
		}
		return nil
	}
	l := parseCollected(text)
	if l.attr(trace.Key) != s.id {
		return nil
	}
	if entry := l.entry(); entry != "" {
		s.entries[entry] = true
	}
	return s.add(l)
}

// byEntry takes a line about an entry of the trace, except that of another trace, whose write is in the same entry.
func (s *search) byEntry(text string) error {
	if l := parseCollected(text); s.entries[l.entry()] && l.attr(trace.Key) == "" {
		return s.add(l)
	}
	return nil
}

func (s *search) add(l line) error {
	if s.found = append(s.found, l); len(s.found) > maxFound {
		return fmt.Errorf("the trace has more than %d lines: give the logs of a shorter time", maxFound)
	}
	return nil
}

func eachLine(r io.Reader, take func(string) error) error {
	lines := bufio.NewReaderSize(r, maxLine)
	for skips := false; ; {
		text, more, err := lines.ReadLine()
		if err == io.EOF {
			return nil
		}
		if err == nil && !more && !skips {
			err = take(string(text))
		}
		if skips = more; err != nil {
			return err
		}
	}
}
