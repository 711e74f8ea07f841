package local

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/internal/traceparent"
	"github.com/pangea-db/pangea/local/logview"
	"github.com/pangea-db/pangea/local/stack"
)

// showTrace implements `pangea logs -trace`. It needs no local stack if log files are given as arguments.
func showTrace(c *cli.Command) error {
	if c.IsSet("f") || c.IsSet("n") {
		return errors.New("-trace reads all lines that there are, and ends: leave out -f and -n")
	}
	id, err := parseTraceID(c.String("trace"))
	if err != nil {
		return err
	}
	names, err := logFilesToSearch(c)
	if err != nil {
		return err
	}
	var inputs []logview.NamedReader
	for _, name := range names {
		if name == "-" {
			inputs = append(inputs, logview.NamedReader{Name: "standard input", Reader: c.Root().Reader})
			continue
		}
		f, err := os.Open(name)
		if err != nil {
			return fmt.Errorf("%w: with -trace the arguments are files, or - for standard input", err)
		}
		defer f.Close()
		inputs = append(inputs, logview.NamedReader{Name: name, Reader: f})
	}
	return explainTraceError(newLogView(c, nil).ShowTrace(id, inputs), id, inputs)
}

// parseTraceID extracts the trace ID from a bare ID, a traceparent value, or a full traceparent header line.
func parseTraceID(given string) (string, error) {
	text := strings.TrimPrefix(strings.ToLower(strings.TrimSpace(given)), "traceparent:")
	if headers, ok := traceparent.Parse([]string{text}, nil); ok {
		return headers.ID(), nil
	}
	if !traceparent.IsID(text) {
		return "", fmt.Errorf("-trace %.80q: give a trace id of 32 hexadecimal digits, not all 0, or a whole traceparent", given)
	}
	return text, nil
}

// logFilesToSearch returns the files to search: the arguments, or else the logs of the local regions and routers.
func logFilesToSearch(c *cli.Command) ([]string, error) {
	if c.Args().Present() {
		return c.Args().Slice(), nil
	}
	const otherwise = "name files with the logs of regions and routers, or - for standard input"
	s, err := stack.Open(c.String("root"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, errors.New("`pangea up` has started nothing in this folder: " + otherwise)
	}
	if err != nil {
		return nil, err
	}
	var files []string
	for _, part := range s.ProcessNames() {
		kind, _, _ := strings.Cut(part, "-")
		if log := (logview.Source{File: s.LogFile(part)}); slices.Contains([]string{"region", "router"}, kind) && log.Exists() {
			files = append(files, log.File)
		}
	}
	if files == nil {
		return nil, errors.New("there is no log in this folder: " + otherwise)
	}
	return files, nil
}

func explainTraceError(err error, id string, inputs []logview.NamedReader) error {
	if !errors.Is(err, logview.ErrTraceNotFound) {
		return err
	}
	where := inputs[0].Name
	if len(inputs) > 1 {
		where += fmt.Sprintf(" and %d more", len(inputs)-1)
	}
	return fmt.Errorf("%w %s in %s. Check that the traceparent was valid, in lower case and sampled (it ends in -01), that the log level "+
		"is info, and that no log says \"too many requests are traced\"", err, id, where)
}
