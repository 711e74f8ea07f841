package soak

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
)

// maxWarnings limits the distinct warnings in a record.
const maxWarnings = 30

// warning is a message that one region has logged as a warning or an error.
type warning struct {
	Region  string `json:"region"`
	Message string `json:"message"`
	Count   int    `json:"count"`
	// First is the time from the start of the load until the first occurrence.
	First time.Duration `json:"first_ns"`
	// Attributes are those of the first occurrence.
	Attributes string `json:"attributes"`
}

// readWarnings returns the warnings that the regions of a fresh stack have logged since start.
func readWarnings(w *experiment.World, start time.Time) (all []warning, err error) {
	for _, name := range w.Topology.RegionNames() {
		file, err := os.Open(filepath.Join(w.StateDir(), "log", "region-"+name+".log"))
		if err != nil {
			return nil, err
		}
		defer file.Close()
		found, err := parseWarnings(name, file, start)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	slices.SortStableFunc(all, func(a, b warning) int { return cmp.Compare(a.First, b.First) })
	return all[:min(len(all), maxWarnings)], nil
}

// parseWarnings counts the warnings and errors from start on in a log in slog's text format.
func parseWarnings(region string, log io.Reader, start time.Time) (found []warning, err error) {
	pattern := regexp.MustCompile(`^time=(\S+) level=(?:WARN|ERROR) msg=(?:"((?:[^"\\]|\\.)*)"|(\S+)) ?(.{0,200})`)
	lines := bufio.NewScanner(log)
	for lines.Buffer(nil, 1<<20); lines.Scan(); {
		m := pattern.FindStringSubmatch(lines.Text())
		if m == nil {
			continue
		}
		at, _ := time.Parse(time.RFC3339, m[1])
		if at.Before(start) {
			continue
		}
		message := m[2] + m[3]
		if i := slices.IndexFunc(found, func(w warning) bool { return w.Message == message }); i >= 0 {
			found[i].Count++
		} else if len(found) < maxWarnings {
			found = append(found, warning{Region: region, Message: message, Count: 1, First: at.Sub(start), Attributes: m[4]})
		}
	}
	return found, lines.Err()
}

func warningsTable(warnings []warning) report.Table {
	table := report.Table{
		Caption: fmt.Sprintf("The warnings and errors that the regions logged from the start of the load on; at most the first %d.", maxWarnings),
		Header:  []string{"first at s", "region", "count", "message", "attributes of the first, up to 200 characters"},
	}
	for _, w := range warnings {
		table.Add(int(w.First.Seconds()), w.Region, w.Count, w.Message, w.Attributes)
	}
	return table
}
