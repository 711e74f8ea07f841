package audit

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/pangea-db/pangea/gen/measure"
)

// shufflesPerHistory is the number of random orders in which SelfTest checks the records of each example history.
const shufflesPerHistory = 20

// SelfTestReport is the result of SelfTest. It has one DetectionResult per planted fault, and a last one for the
// correct histories.
type SelfTestReport struct {
	Seed     uint64
	Findings []DetectionResult
}

// DetectionResult counts, for one kind of fault, the histories in which it was planted, in which it was detected, and in which
// the checker raised a false alarm.
type DetectionResult struct {
	Fault, Property                      string
	NumPlanted, NumDetected, FalseAlarms int
	FirstFalseAlarm                      string // the text of the first false alarm
}

// SelfTest verifies that Check detects each fault in the example histories of written.txt and reports nothing else. The
// seed determines how the records are shuffled, which must not affect the result.
func SelfTest(seed uint64) (*SelfTestReport, error) { return selfTest(exampleHistories, seed) }

func selfTest(text string, seed uint64) (*SelfTestReport, error) {
	r, none, random := &SelfTestReport{Seed: seed}, DetectionResult{Fault: "none"}, rand.New(rand.NewPCG(seed, 1))
	for _, t := range parseTestCases(text) {
		if t.fault == "" {
			if err := none.runTestCase(t, random); err != nil {
				return nil, err
			}
			continue
		}
		f := DetectionResult{Fault: t.fault, Property: t.violatedProperties[0]}
		if err := f.runTestCase(t, random); err != nil {
			return nil, err
		}
		r.Findings = append(r.Findings, f)
	}
	r.Findings = append(r.Findings, none)
	return r, nil
}

// runTestCase runs the checker on the test case's history in several random orders, and counts the detections and false
// alarms.
func (f *DetectionResult) runTestCase(t testCase, random *rand.Rand) error {
	sc, err := t.build()
	if err != nil {
		return err
	}
	lines := sc.history.Records
	for range shufflesPerHistory {
		random.Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
		report, err := Check(&sc.history, &sc.state, nil)
		if err != nil {
			return fmt.Errorf("%s -> %s: %w", t.lines[t.alteredLineIndex].request, t.response, err)
		}
		f.tallyReport(t.violatedProperties, report)
	}
	return nil
}

// tallyReport counts the detections and false alarms in report, given the properties that should be violated.
func (f *DetectionResult) tallyReport(expectedViolations []string, report *Report) {
	f.NumPlanted++
	found, wrong := 0, ""
	for _, p := range report.Properties {
		switch {
		case p.NumViolations == 0 && len(p.InconclusiveChecks) == 0:
		case slices.Contains(expectedViolations, p.Name):
			found++
		default:
			wrong = p.Name
			for _, v := range p.FirstViolations {
				wrong += ": " + v.Text
			}
		}
	}
	if found == len(expectedViolations) {
		f.NumDetected++
	}
	if wrong != "" {
		f.FalseAlarms++
		f.FirstFalseAlarm = cmp.Or(f.FirstFalseAlarm, wrong)
	}
}

// Err returns an error for the first missed fault or false alarm.
func (r *SelfTestReport) Err() error {
	for _, f := range r.Findings {
		if f.NumDetected < f.NumPlanted {
			return fmt.Errorf("the checker misses a fault: %q was found in %d of %d histories", f.Fault, f.NumDetected, f.NumPlanted)
		}
		if f.FalseAlarms > 0 {
			return fmt.Errorf("the checker raises a false alarm in %d of %d histories with the fault %q: %s", f.FalseAlarms, f.NumPlanted, f.Fault, f.FirstFalseAlarm)
		}
	}
	return nil
}

// Print writes the report to out as a table.
func (r *SelfTestReport) Print(out io.Writer) {
	t := measure.NewTable("planted fault", "property", "histories", "found", "false alarms")
	t.SetColumnConfigs([]table.ColumnConfig{{Number: 4, Align: text.AlignRight}})
	for _, f := range r.Findings {
		found := fmt.Sprint(f.NumDetected)
		if f.Property == "" {
			found = "" // the correct histories have no fault to find
		}
		t.AppendRow(table.Row{f.Fault, f.Property, f.NumPlanted, found, f.FalseAlarms})
	}
	fmt.Fprintf(out, "%s\nseed %d\n", t.Render(), r.Seed)
}
