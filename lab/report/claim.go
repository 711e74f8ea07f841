package report

import (
	"cmp"
	"fmt"
)

// Claim is a sentence that the run was to prove.
type Claim struct {
	Text  string `json:"text"`
	Held  bool   `json:"held"`
	Found string `json:"found"`           // the figure that decides it
	Speed bool   `json:"speed,omitempty"` // a slower or busier machine may break it; any other, none may
	// Where the ledger shows it: with a data class, or among what had to be shown.
	Class    string `json:"class,omitempty"`
	Headline bool   `json:"headline,omitempty"`
}

// Subject adds claims to a record that have something in common.
type Subject struct {
	record *Record
	common Claim
}

// Of begins the claims that are about one part of a run, such as "relay on: ".
func (r *Record) Of(prefix string) Subject { return Subject{r, Claim{Text: prefix}} }

// Class has the ledger show the claims with a data class.
func (s Subject) Class(class fmt.Stringer) Subject {
	s.common.Class = class.String()
	return s
}

// Headline has the ledger show the claims among what had to be shown.
func (s Subject) Headline() Subject {
	s.common.Headline = true
	return s
}

// Claim adds one that has to hold on any machine.
func (s Subject) Claim(held bool, text, found string, args ...any) {
	c := s.common
	c.Text, c.Held, c.Found = c.Text+text, held, fmt.Sprintf(found, args...)
	s.record.Claims = append(s.record.Claims, c)
}

// ClaimOfSpeed adds one that a slower or busier machine may break: of a time, of a rate, or
// of two things that have to happen at once.
func (s Subject) ClaimOfSpeed(held bool, text, found string, args ...any) {
	s.common.Speed = true
	s.Claim(held, text, found, args...)
}

// ClaimEqual adds that all regions hold the same in the end. The difference is empty if they do.
func (s Subject) ClaimEqual(difference string) {
	s.Claim(difference == "", "all regions hold the same in the end", "%s", cmp.Or(difference, "equal digests of all classes"))
}

// Claim adds one that has to hold on any machine.
func (r *Record) Claim(held bool, text, found string, args ...any) {
	r.Of("").Claim(held, text, found, args...)
}

// ClaimOfSpeed adds one that a slower or busier machine may break.
func (r *Record) ClaimOfSpeed(held bool, text, found string, args ...any) {
	r.Of("").ClaimOfSpeed(held, text, found, args...)
}
