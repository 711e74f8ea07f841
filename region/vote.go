package region

import "cmp"

// Ballot is a Paxos ballot number. It includes the ID of the proposing process, so ballots are unique.
type Ballot struct {
	N        uint64 `json:"n"`
	Proposer string `json:"by"` // the ID of the proposing process
}

// Compare orders ballots.
func (b Ballot) Compare(o Ballot) int {
	return cmp.Or(cmp.Compare(b.N, o.N), cmp.Compare(b.Proposer, o.Proposer))
}

// Proposal is an assignment that a region asks the acceptors to accept, after a quorum has promised its ballot (phase 2
// of Paxos).
type Proposal struct {
	Ballot     Ballot      `json:"ballot"`
	Assignment *Assignment `json:"assignment"`
}

// Vote is the state of a region as a Paxos acceptor; see package election.
type Vote struct {
	Promised   Ballot      `json:"promised"`             // the acceptor rejects proposals with a lower ballot
	Accepted   Ballot      `json:"accepted"`             // the ballot in which Assignment was accepted
	Assignment *Assignment `json:"assignment,omitempty"` // the latest accepted assignment, or nil
}
