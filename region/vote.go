package region

import "cmp"

// Ballot numbers a proposal. Each process has its own, so no two are equal.
type Ballot struct {
	N  uint64 `json:"n"`
	By string `json:"by"` // process
}

// Compare orders ballots.
func (b Ballot) Compare(o Ballot) int { return cmp.Or(cmp.Compare(b.N, o.N), cmp.Compare(b.By, o.By)) }

// Proposal is an assignment that a region wants, once enough others have promised to accept no earlier ballot.
type Proposal struct {
	Ballot     Ballot      `json:"ballot"`
	Assignment *Assignment `json:"assignment"`
}

// Vote is what a region has promised and accepted as an acceptor of Paxos (package election).
type Vote struct {
	Promised   Ballot      `json:"promised"`             // it accepts nothing of an earlier ballot
	Accepted   Ballot      `json:"accepted"`             // of Assignment
	Assignment *Assignment `json:"assignment,omitempty"` // nil until one was accepted
}
