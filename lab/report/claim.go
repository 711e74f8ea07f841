package report

import (
	"cmp"
	"fmt"
)

// Claim is a statement that an experiment checks, together with its result. The generated pages call it a claim.
type Claim struct {
	Text            string `json:"text"`
	Held            bool   `json:"held"`
	Found           string `json:"found"`           // the measured value that supports or refutes the assertion
	TimingDependent bool   `json:"speed,omitempty"` // whether the assertion may fail merely because the machine is slow or busy
	// DataClass and ShowInSummary select where the summary page docs/ledger.md shows the assertion: under that data
	// class, or under "All classes".
	Class    string `json:"class,omitempty"`
	Headline bool   `json:"headline,omitempty"`
}

// ClaimGroup adds assertions to a result record. They all get the same text prefix, and the same section of the summary
// page docs/ledger.md.
type ClaimGroup struct {
	record   *Record
	template Claim
}

// Group returns a group that adds assertions to the record. Their texts start with prefix, which names a part of the
// run, such as "relay on: ".
func (r *Record) Group(prefix string) ClaimGroup { return ClaimGroup{r, Claim{Text: prefix}} }

// Class returns a copy of the group whose assertions appear under the given data class on the summary page
// docs/ledger.md.
func (s ClaimGroup) Class(class fmt.Stringer) ClaimGroup {
	s.template.Class = class.String()
	return s
}

// Headline returns a copy of the group whose assertions appear on the summary page docs/ledger.md, even if they have no
// data class.
func (s ClaimGroup) Headline() ClaimGroup {
	s.template.Headline = true
	return s
}

// Claim records an assertion that must hold on any machine, however slow. The printf format found and its args describe
// the observed value.
func (s ClaimGroup) Claim(held bool, text, found string, args ...any) {
	c := s.template
	c.Text, c.Held, c.Found = c.Text+text, held, fmt.Sprintf(found, args...)
	s.record.Claims = append(s.record.Claims, c)
}

// ClaimTiming records an assertion that may fail on a slow or busy machine, because it depends on a latency, a rate or
// a race.
func (s ClaimGroup) ClaimTiming(held bool, text, found string, args ...any) {
	s.template.TimingDependent = true
	s.Claim(held, text, found, args...)
}

// ClaimConverged records the assertion that all regions end with the same state. It passes if difference is empty.
func (s ClaimGroup) ClaimConverged(difference string) {
	s.Claim(difference == "", "all regions converge", "%s", cmp.Or(difference, "equal digests of all classes"))
}

// Claim records an assertion that must hold on any machine, however slow. The printf format found and its args describe
// the observed value.
func (r *Record) Claim(held bool, text, found string, args ...any) {
	r.Group("").Claim(held, text, found, args...)
}

// ClaimTiming records an assertion that may fail on a slow or busy machine.
func (r *Record) ClaimTiming(held bool, text, found string, args ...any) {
	r.Group("").ClaimTiming(held, text, found, args...)
}
