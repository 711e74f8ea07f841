package report

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// renderMarkdown returns the record as a Markdown page.
func (r *Record) renderMarkdown() []byte {
	var out bytes.Buffer
	fmt.Fprintf(&out, "# %s\n\n%s\n", r.Title, r.Description)
	if len(r.Assertions) > 0 {
		fmt.Fprintf(&out, "\n| claim | found | |\n|---|---|---|\n")
	}
	for _, c := range r.Assertions {
		fmt.Fprintf(&out, "| %s | %s | %s |\n", c.Text, c.Observed, c.verdict())
	}
	if len(r.Charts) > 0 {
		fmt.Fprintf(&out, "\n![%s](%s.svg)\n", r.Title, r.Name)
	}
	for _, t := range r.Tables {
		fmt.Fprintf(&out, "\n%s\n", strings.TrimSpace(t.Caption+"\n\n"+t.Markdown()))
	}
	fmt.Fprintf(&out, "\n## How it was made\n\n```\n%s\n```\n\n", r.Command)
	for _, line := range r.describeRunConditions() {
		fmt.Fprintf(&out, "- %s\n", line)
	}
	fmt.Fprintf(&out, "- its series: figures/%s.json, where it was made\n", r.Name)
	return out.Bytes()
}

// Print writes the record for a person at a terminal.
func (r *Record) Print(out io.Writer) {
	for _, t := range r.Tables {
		t.Print(out)
	}
	for _, c := range r.Assertions {
		fmt.Fprintf(out, "%s: %s (%s)\n", c.verdict(), c.Text, c.Observed)
	}
	fmt.Fprintf(out, "%s; %s\n", r.Command, strings.Join(r.describeRunConditions(), "; "))
}

func (c Assertion) verdict() string {
	if c.NotEvaluated {
		return "not evaluated in a short run"
	}
	if c.Passed {
		return "held"
	}
	return "BROKEN"
}

// describeRunConditions returns lines that describe the run: seed, commit, time, machine, network and number of writes.
func (r *Record) describeRunConditions() []string {
	var distances []string
	for _, pair := range slices.Sorted(maps.Keys(r.Network.RTT)) {
		distances = append(distances, fmt.Sprintf("%s %v", pair, r.Network.RTT[pair]))
	}
	return []string{
		fmt.Sprintf("seed %d, commit %s", r.Seed, r.Machine.Commit),
		fmt.Sprintf("started %s, took %v", r.Started.UTC().Format(time.RFC3339), r.Elapsed.Round(time.Second)),
		r.describeMachine() + ", " + r.Machine.GoVersion,
		fmt.Sprintf("round trips %s, jitter ±%v", strings.Join(distances, ", "), r.Network.Jitter),
		fmt.Sprintf("%s writes acknowledged", humanize.Comma(int64(r.AcknowledgedWrites))),
	}
}

// describeMachine returns the hardware, and the figures of its speed that the record has.
func (r *Record) describeMachine() string {
	text := r.Machine.DescribeHardware()
	if r.ReferenceWork > 0 {
		text += fmt.Sprintf(", fixed computation %d µs, pipe round trip %d µs", r.ReferenceWork.Microseconds(), r.PipeRoundTrip.Microseconds())
	}
	if r.Fdatasync > 0 {
		text += fmt.Sprintf(", fdatasync %.3f ms", 1000*r.Fdatasync.Seconds())
	}
	return text
}
