package report

import (
	"cmp"
	"fmt"
)

// Claim is an assertion that an experiment checks, together with its result.
type Claim struct {
	Text            string `json:"text"`
	Held            bool   `json:"held"`
	Found           string `json:"found"`           // the measured value that supports or refutes the claim
	TimingDependent bool   `json:"speed,omitempty"` // may fail on a slow or busy machine; all other claims must hold on any machine
	// Class and Headline select where docs/ledger.md shows the claim: under that data class, or under "All classes".
	Class    string `json:"class,omitempty"`
	Headline bool   `json:"headline,omitempty"`
}

// ClaimGroup adds claims to a record, giving each the same text prefix, Class and Headline.
type ClaimGroup struct {
	record   *Record
	template Claim
}

// Group returns a ClaimGroup whose claims start with prefix, which names a part of the run, such as "relay on: ".
func (r *Record) Group(prefix string) ClaimGroup { return ClaimGroup{r, Claim{Text: prefix}} }

// Class returns a copy of s whose claims appear under the given data class in docs/ledger.md.
func (s ClaimGroup) Class(class fmt.Stringer) ClaimGroup {
	s.template.Class = class.String()
	return s
}

// Headline returns a copy of s whose claims appear in docs/ledger.md even if they have no data class.
func (s ClaimGroup) Headline() ClaimGroup {
	s.template.Headline = true
	return s
}

// Claim adds a claim that must hold on any machine. found and args format the measured value.
func (s ClaimGroup) Claim(held bool, text, found string, args ...any) {
	c := s.template
	c.Text, c.Held, c.Found = c.Text+text, held, fmt.Sprintf(found, args...)
	s.record.Claims = append(s.record.Claims, c)
}

// ClaimTiming adds a claim that may fail on a slow or busy machine, because it depends on a latency, a rate or a race.
func (s ClaimGroup) ClaimTiming(held bool, text, found string, args ...any) {
	s.template.TimingDependent = true
	s.Claim(held, text, found, args...)
}

// ClaimConverged adds the claim that all regions end with the same state. The claim holds if difference is empty.
func (s ClaimGroup) ClaimConverged(difference string) {
	s.Claim(difference == "", "all regions converge", "%s", cmp.Or(difference, "equal digests of all classes"))
}

// Claim adds a claim that must hold on any machine. found and args format the measured value.
func (r *Record) Claim(held bool, text, found string, args ...any) {
	r.Group("").Claim(held, text, found, args...)
}

// ClaimTiming adds a claim that may fail on a slow or busy machine.
func (r *Record) ClaimTiming(held bool, text, found string, args ...any) {
	r.Group("").ClaimTiming(held, text, found, args...)
}
