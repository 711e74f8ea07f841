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
	Tally           *measure.CounterTally `json:"-"`
	RegionCount     int                   `json:"regions"`
	CheckedCounters int                   `json:"checked"` // number of counters checked
	WrongCounters   []CounterResult       `json:"wrong"`   // counters that are out of range, unreadable or different between regions, sorted by key
	Elapsed         time.Duration         `json:"took_ns"`
}

// CounterResult holds the expected range of one counter and its value in each region.
type CounterResult struct {
	Key          string        `json:"key"`
	ExpectedMin  int64         `json:"low"`
	ExpectedMax  int64         `json:"high"`
	RegionValues []RegionValue `json:"values"`
}

// RegionValue is the result of reading a counter from one region.
type RegionValue struct {
	Region string `json:"region"`
	Value  int64  `json:"value"`
	Err    error  `json:"-"`
}

func (r *Report) wrongKeys() (wrong []string) {
	for _, c := range r.WrongCounters {
		wrong = append(wrong, c.Key)
	}
	return wrong
}

// DescribeProblem describes what is wrong with the counter, or returns "" if it is correct.
func (c CounterResult) DescribeProblem() string {
	for _, v := range c.RegionValues {
		switch {
		case v.Err != nil:
			return fmt.Sprintf("%s cannot be asked: %v", v.Region, v.Err)
		case v.Value < c.ExpectedMin:
			return fmt.Sprintf("%s has %d less than was acknowledged: a write was lost, or has not arrived", v.Region, c.ExpectedMin-v.Value)
		case v.Value > c.ExpectedMax:
			return fmt.Sprintf("%s has %d more than was sent: a write counted twice, or another run's tally is missing", v.Region, v.Value-c.ExpectedMax)
		}
	}
	for _, v := range c.RegionValues[1:] {
		if v.Value != c.RegionValues[0].Value {
			return "the regions disagree: a write has not arrived everywhere"
		}
	}
	return ""
}

func (c CounterResult) String() string {
	var values []string
	for _, v := range c.RegionValues {
		if v.Err == nil {
			values = append(values, fmt.Sprintf("%s=%d", v.Region, v.Value))
		}
	}
	return fmt.Sprintf("%s: want %d to %d, got %s: %s", c.Key, c.ExpectedMin, c.ExpectedMax, strings.Join(values, " "), c.DescribeProblem())
}

// maxPrintedCounters limits the number of wrong counters that Print lists.
const maxPrintedCounters = 50

// Print writes the report in human-readable form.
func (r *Report) Print(out io.Writer) {
	sum := r.Tally.Sum()
	low, high := sum.ExpectedRange()
	fmt.Fprintf(out, "acknowledged: %d counter writes, +%d -%d\n", r.Tally.AcknowledgedWrites, sum.AckedIncrements, sum.AckedDecrements)
	fmt.Fprintf(out, "unknown:      %d counter writes, +%d -%d\n", r.Tally.UnknownOutcomeWrites, sum.UnknownOutcomeIncrements, sum.UnknownOutcomeDecrements)
	fmt.Fprintf(out, "checked:      %d counters in %d regions in %.1f s; their sum must lie in [%d, %d]\n",
		r.CheckedCounters, r.RegionCount, r.Elapsed.Seconds(), low, high)
	unreachable, rest := separateReadErrors(r.WrongCounters)
	for _, v := range unreachable {
		fmt.Fprintf(out, "  %s cannot be asked: %v\n", v.Region, v.Err)
	}
	for _, c := range rest[:min(len(rest), maxPrintedCounters)] {
		fmt.Fprintln(out, "  "+c.String())
	}
	if more := len(rest) - maxPrintedCounters; more > 0 {
		fmt.Fprintf(out, "  … and %d more\n", more)
	}
	if len(r.WrongCounters) > 0 {
		fmt.Fprintf(out, "FAILED: %d of %d counters are wrong\n", len(r.WrongCounters), r.CheckedCounters)
		return
	}
	fmt.Fprintln(out, "PASSED: every counter lies in its interval in every region, and all regions agree")
}

// separateReadErrors separates read errors from wrong values. It returns only one error per region, because a region that
// is down is a single fault.
func separateReadErrors(wrong []CounterResult) (unreachable []RegionValue, rest []CounterResult) {
	seen := map[string]bool{}
	for _, c := range wrong {
		i := slices.IndexFunc(c.RegionValues, func(v RegionValue) bool { return v.Err != nil })
		if i < 0 {
			rest = append(rest, c)
			continue
		}
		if v := c.RegionValues[i]; !seen[v.Region] {
			seen[v.Region] = true
			unreachable = append(unreachable, v)
		}
	}
	return unreachable, rest
}
