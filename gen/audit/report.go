package audit

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
)

// Report is the result of checking a history.
type Report struct {
	RunID      string      `json:"run"`
	Operations int         `json:"operations"`
	Properties []Property  `json:"properties"`
	LostWrites []LostWrite `json:"gone,omitempty"` // acknowledged writes that were lost with disks, as X-Ack: local permits
}

// Property is one guarantee, with the counts of its checks and violations.
type Property struct {
	Name               string      `json:"name"`
	Promise            string      `json:"promise"`
	CountUnit          string      `json:"unit"`       // what NumChecked and NumUnknownOutcome count, such as "reads"
	NumChecked         int         `json:"checked"`    // the number of operations checked, including those of unknown outcome
	NumUnknownOutcome  int         `json:"unanswered"` // the number of checked operations of unknown outcome
	NumViolations      int         `json:"violated"`
	FirstViolations    []Violation `json:"first,omitempty"`     // the first few violations
	InconclusiveChecks []string    `json:"undecided,omitempty"` // descriptions of the checks that timed out
}

// Violation describes one violation of a property and lists the operations that demonstrate it.
type Violation struct {
	Text    string           `json:"text"`
	Records []history.Record `json:"records,omitempty"`
}

// Limits on the violations listed per property, and on the operations listed per violation.
const (
	maxListedViolations       = 5
	maxOperationsPerViolation = 12
)

// countChecked records that operation o was checked.
func (p *Property) countChecked(o *operation) {
	p.NumChecked++
	if o.outcomeUnknown() {
		p.NumUnknownOutcome++
	}
}

// addViolation records a violation and the operations that demonstrate it.
func (p *Property) addViolation(text string, cited ...*operation) {
	p.NumViolations++
	if len(p.FirstViolations) == maxListedViolations {
		return
	}
	v := Violation{Text: text}
	for _, o := range cited[:min(len(cited), maxOperationsPerViolation)] {
		v.Records = append(v.Records, *o.Record)
	}
	p.FirstViolations = append(p.FirstViolations, v)
}

// addInconclusive records a check that could not be completed.
func (p *Property) addInconclusive(text string) {
	p.InconclusiveChecks = append(p.InconclusiveChecks, text)
}

// NumViolations returns the total number of violations of all properties.
func (r *Report) NumViolations() (sum int) {
	for _, p := range r.Properties {
		sum += p.NumViolations
	}
	return sum
}

// NumInconclusive returns the total number of checks that could not be completed.
func (r *Report) NumInconclusive() (sum int) {
	for _, p := range r.Properties {
		sum += len(p.InconclusiveChecks)
	}
	return sum
}

// Err returns nil if every check was completed and found no violation.
func (r *Report) Err() error {
	switch {
	case r.NumViolations() > 0:
		return errors.New("the regions are inconsistent with the responses that clients received")
	case r.NumInconclusive() > 0:
		return errors.New("inconclusive: too many operations of one handle were under way at once: record a run with more -keys or a lower -rate")
	}
	return nil
}

// Print writes a table with one row per property to out, followed by the violations.
func (r *Report) Print(out io.Writer) {
	t := measure.NewTable("property", "promise", "checked", "no response", "inconclusive", "violated")
	for _, p := range r.Properties {
		t.AppendRow(table.Row{p.Name, p.Promise, fmt.Sprintf("%d %s", p.NumChecked, p.CountUnit), p.NumUnknownOutcome, len(p.InconclusiveChecks), p.NumViolations})
	}
	var right []table.ColumnConfig
	for column := 3; column <= 6; column++ {
		right = append(right, table.ColumnConfig{Number: column, Align: text.AlignRight, AlignHeader: text.AlignRight})
	}
	t.SetColumnConfigs(right)
	fmt.Fprintf(out, "run %s, %d operations\n%s\n", r.RunID, r.Operations, t.Render())
	if len(r.LostWrites) > 0 {
		oldest := slices.MaxFunc(r.LostWrites, func(a, b LostWrite) int { return cmp.Compare(a.AgeAtLoss, b.AgeAtLoss) })
		fmt.Fprintf(out, "%d acknowledged writes are lost with the disks of their region, the oldest %v old, as X-Ack: local permits\n", len(r.LostWrites), oldest.AgeAtLoss.Round(time.Millisecond))
	}
	for _, p := range r.Properties {
		p.printViolations(out)
		for _, open := range p.InconclusiveChecks {
			fmt.Fprintf(out, "%s, inconclusive: %s\n", p.Name, open)
		}
	}
	switch violated, inconclusive := r.NumViolations(), r.NumInconclusive(); {
	case violated > 0:
		fmt.Fprintf(out, "FAILED: %d violations\n", violated)
	case inconclusive > 0:
		fmt.Fprintf(out, "INCONCLUSIVE: %d handles; all other responses are consistent\n", inconclusive)
	default:
		fmt.Fprintln(out, "PASSED: all responses are consistent with the regions' state")
	}
}

func (p *Property) printViolations(out io.Writer) {
	for i, v := range p.FirstViolations {
		fmt.Fprintf(out, "\n%s, violation %d of %d: %s\n", p.Name, i+1, p.NumViolations, v.Text)
		for _, r := range v.Records {
			line, err := json.Marshal(r)
			if err != nil {
				line = []byte(err.Error())
			}
			fmt.Fprintf(out, "  %s\n", line)
		}
	}
	if len(p.FirstViolations) > 0 {
		fmt.Fprintln(out)
	}
}

// GuaranteeViolation is the error that a checker returns for a violated guarantee.
type GuaranteeViolation struct {
	Promise string // the name of the guarantee or Property
	Detail  string // the observations that show the violation
}

func (b *GuaranteeViolation) Error() string { return "broken promise: " + b.Promise + ": " + b.Detail }

// GuaranteeViolationf returns a *GuaranteeViolation whose Detail is formatted as by fmt.Sprintf.
func GuaranteeViolationf(promise, format string, args ...any) error {
	return &GuaranteeViolation{promise, fmt.Sprintf(format, args...)}
}
