package check

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/measure"
)

// Report is the result of comparing the counters in all regions with their expected values.
type Report struct {
	Tally   *measure.Tally `json:"-"`
	Regions int            `json:"regions"`
	Checked int            `json:"checked"` // number of counters checked
	Wrong   []Counter      `json:"wrong"`   // counters that are out of range, unreadable or different between regions, sorted by key
	Elapsed time.Duration  `json:"took_ns"`
}

// Counter holds the expected range of one counter and its value in each region.
type Counter struct {
	Key    string  `json:"key"`
	Low    int64   `json:"low"`
	High   int64   `json:"high"`
	Values []Value `json:"values"`
}

// Value is the result of reading a counter from one region.
type Value struct {
	Region string `json:"region"`
	Value  int64  `json:"value"`
	Err    error  `json:"-"`
}

func (r *Report) wrongKeys() (wrong []string) {
	for _, c := range r.Wrong {
		wrong = append(wrong, c.Key)
	}
	return wrong
}

// Problem describes what is wrong with the counter, or returns "" if it is correct.
func (c Counter) Problem() string {
	for _, v := range c.Values {
		switch {
		case v.Err != nil:
			return fmt.Sprintf("%s cannot be asked: %v", v.Region, v.Err)
		case v.Value < c.Low:
			return fmt.Sprintf("%s has %d less than was acknowledged: a write was lost, or has not arrived", v.Region, c.Low-v.Value)
		case v.Value > c.High:
			return fmt.Sprintf("%s has %d more than was sent: a write counted twice, or another run's tally is missing", v.Region, v.Value-c.High)
		}
	}
	for _, v := range c.Values[1:] {
		if v.Value != c.Values[0].Value {
			return "the regions disagree: a write has not arrived everywhere"
		}
	}
	return ""
}

func (c Counter) String() string {
	var values []string
	for _, v := range c.Values {
		if v.Err == nil {
			values = append(values, fmt.Sprintf("%s=%d", v.Region, v.Value))
		}
	}
	return fmt.Sprintf("%s: want %d to %d, got %s: %s", c.Key, c.Low, c.High, strings.Join(values, " "), c.Problem())
}

// maxPrinted limits the number of wrong counters that Print lists.
const maxPrinted = 50

// Print writes the report in human-readable form.
func (r *Report) Print(out io.Writer) {
	sum := r.Tally.Sum()
	low, high := sum.Interval()
	fmt.Fprintf(out, "acknowledged: %d counter writes, +%d -%d\n", r.Tally.Acknowledged, sum.Incr, sum.Decr)
	fmt.Fprintf(out, "unknown:      %d counter writes, +%d -%d\n", r.Tally.UnknownOutcome, sum.UnknownIncrs, sum.UnknownDecrs)
	fmt.Fprintf(out, "checked:      %d counters in %d regions in %.1f s; their sum must lie in [%d, %d]\n",
		r.Checked, r.Regions, r.Elapsed.Seconds(), low, high)
	unreachable, rest := splitUnreachable(r.Wrong)
	for _, v := range unreachable {
		fmt.Fprintf(out, "  %s cannot be asked: %v\n", v.Region, v.Err)
	}
	for _, c := range rest[:min(len(rest), maxPrinted)] {
		fmt.Fprintln(out, "  "+c.String())
	}
	if more := len(rest) - maxPrinted; more > 0 {
		fmt.Fprintf(out, "  … and %d more\n", more)
	}
	if len(r.Wrong) > 0 {
		fmt.Fprintf(out, "FAILED: %d of %d counters are wrong\n", len(r.Wrong), r.Checked)
		return
	}
	fmt.Fprintln(out, "PASSED: every counter lies in its interval in every region, and all regions agree")
}

// splitUnreachable separates read errors from wrong values. It returns only one error per region, because a region that
// is down is a single fault.
func splitUnreachable(wrong []Counter) (unreachable []Value, rest []Counter) {
	seen := map[string]bool{}
	for _, c := range wrong {
		i := slices.IndexFunc(c.Values, func(v Value) bool { return v.Err != nil })
		if i < 0 {
			rest = append(rest, c)
			continue
		}
		if v := c.Values[i]; !seen[v.Region] {
			seen[v.Region] = true
			unreachable = append(unreachable, v)
		}
	}
	return unreachable, rest
}
