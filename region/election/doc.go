// Package election lets the regions agree on which of them decides about which handles (I10).
//
//	reports of the peers ─▶ Election ─▶ vote in the database ─▶ reports of this region
//	handles ── Enter, Confirm ─▶ Election
//
// # Agreement
//
// The regions agree by Paxos on one small value, region.Assignment, and replace it when a leader is lost or
// topology.yaml changes: a register and no log, as in CASPaxos (Rystsov, 2018). It has no messages of its own:
// each report says what its sender has promised and accepted, and a region follows the highest ballot that it
// hears of, from whomever.
//
// Before the first assignment, and in a world of one region or of two without a witness, topology.yaml says who decides.
//
// # Terms
//
// A leader decides in a term. It begins with all decisions that most members store, and each answer waits until
// most members store what it rests on and still follow the leader. So no decision is forgotten by the next one,
// and if a former leader decides once more, nobody hears of it, and the stamps of the later term win.
//
// A member that has heard a leader follows it for another 1.2 s, unless that resigns; the leader counts 1 s from
// its question. So it may read without asking again.
//
// # Failures
//
//	leader silent for 2 s, or not able     the next able member takes over; the home again after 30 s
//	no majority in reach                   nobody decides; what was decided stays
//	database lost, or an older copy        its vote is forgotten: the region votes again when it knows
//	                                       what the others know, and stores what they store
package election
