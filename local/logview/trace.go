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

// ErrTraceNotFound means that no line has the trace id.
var ErrTraceNotFound = errors.New("no line has the trace")

// Limits of a search for a trace.
const (
	maxLineBytes  = 64 << 10 // longer lines are skipped
	maxTraceLines = 100_000  // a trace with more lines is an error
)

// NamedReader is a named stream of log lines from any number of regions and routers, in any order.
type NamedReader struct {
	Name string
	io.Reader
}

// ShowTrace prints, in causal order, the log lines that carry the given trace ID. It includes the lines about the
// replication of the traced writes.
func (v *View) ShowTrace(id string, inputs []NamedReader) error {
	lines, err := findTraceLines(id, inputs)
	if err != nil {
		return err
	}
	for _, l := range lines {
		v.processNameWidth = max(v.processNameWidth, len(l.processName))
	}
	for _, l := range sortCausally(lines) {
		if !v.jsonOutput { // drop the attributes that repeat the trace ID or the process name
			l.attrs = slices.DeleteFunc(l.attrs, func(a slog.Attr) bool { return a.Key == trace.IDAttrKey || a.Key == "region" || a.Key == "router" })
		}
		l.time = l.time.Local()
		if err := v.write(l); err != nil {
			return err
		}
	}
	return nil
}

// traceSearch collects the log lines of one trace.
type traceSearch struct {
	traceID             string
	matchedLines        []logLine
	replicationEntryIDs map[string]bool // IDs of the replication log entries that the trace's lines refer to
}

// findTraceLines returns the log lines of a trace. The first pass finds the lines with the trace ID. The second finds
// the lines about replicating the traced writes. It reads from a temporary file, because an input may be a pipe.
func findTraceLines(id string, inputs []NamedReader) ([]logLine, error) {
	spool, err := os.CreateTemp("", "pangea-trace-")
	if err != nil {
		return nil, fmt.Errorf("make a temporary file: %w: set TMPDIR to a folder with free space", err)
	}
	defer spool.Close()
	_ = os.Remove(spool.Name()) // the open descriptor keeps the file usable
	s, kept := &traceSearch{traceID: id, replicationEntryIDs: map[string]bool{}}, bufio.NewWriter(spool)
	for _, in := range inputs {
		if err := forEachLine(in, func(text string) error { return s.collectByTraceID(text, kept) }); err != nil {
			return nil, fmt.Errorf("read %s: %w", in.Name, err)
		}
	}
	if len(s.matchedLines) == 0 {
		return nil, ErrTraceNotFound
	}
	if err := kept.Flush(); err != nil {
		return nil, fmt.Errorf("%w: set TMPDIR to a folder with free space", err)
	}
	if _, err := spool.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	err = forEachLine(spool, s.collectByEntryID)
	return s.matchedLines, err
}

// collectByTraceID keeps a log line if it has the trace ID. Other lines about replication go to spool for a second
// pass.
func (s *traceSearch) collectByTraceID(text string, spool *bufio.Writer) error {
	if !strings.Contains(text, s.traceID) {
		if strings.Contains(text, "seq") {
			_, _ = spool.WriteString(text + "\n") // Flush reports any write error
		}
		return nil
	}
	l := parseLogCollectorLine(text)
	if l.attr(trace.IDAttrKey) != s.traceID {
		return nil
	}
	if entry := l.replicationEntryID(); entry != "" {
		s.replicationEntryIDs[entry] = true
	}
	return s.add(l)
}

// collectByEntryID keeps a log line if it is about the replication of a traced write. It skips lines of other traces.
func (s *traceSearch) collectByEntryID(text string) error {
	if l := parseLogCollectorLine(text); s.replicationEntryIDs[l.replicationEntryID()] && l.attr(trace.IDAttrKey) == "" {
		return s.add(l)
	}
	return nil
}

func (s *traceSearch) add(l logLine) error {
	if s.matchedLines = append(s.matchedLines, l); len(s.matchedLines) > maxTraceLines {
		return fmt.Errorf("the trace has more than %d lines: give the logs of a shorter time", maxTraceLines)
	}
	return nil
}

func forEachLine(r io.Reader, visit func(string) error) error {
	lines := bufio.NewReaderSize(r, maxLineBytes)
	for skips := false; ; {
		text, more, err := lines.ReadLine()
		if err == io.EOF {
			return nil
		}
		if err == nil && !more && !skips {
			err = visit(string(text))
		}
		if skips = more; err != nil {
			return err
		}
	}
}
