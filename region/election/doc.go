// Package election elects the leaders for handles: the regions that may grant and release them (I10).
//
//	reports of the peers ─▶ Election ─▶ vote in the database ─▶ reports of this region
//	handles ── Acquire, Confirm ─▶ Election
//
// # Agreement
//
// The voters, which are the regions and an optional witness, use Paxos to agree on one small value, the
// region.Assignment. It names a leader for each home, that is, for the handles that topology.yaml gives to one region.
// The voters replace the value when a leader is lost or topology.yaml changes. As in CASPaxos, there is a register and
// no log.
//
// The protocol has no messages of its own. Every report states what its sender has promised, accepted and proposed, and
// a voter adopts the highest ballot that it sees in any report. A vote is durable before it is reported.
//
// Before the first assignment, in a world of one region, and in a world of two without a witness, there are no leaders.
// Each handle is then owned by its home.
//
// # Terms and leases
//
// A decision, which is a claim or release of a handle, is an entry in the leader's log and is stamped with the leader's
// term. The leader responds to a client only after a quorum has stored the entry and still follows that leader. A new
// leader applies everything that a quorum of its followers stores before it opens its term. Any two quorums intersect,
// so the new leader has every decision that a client has seen. A deposed leader may still commit a decision, but cannot
// acknowledge it, and the stamps of the later term win the merge.
//
// After a report from the leader, a member accepts no other leader for 1.2 s, unless the leader resigns. The leader
// holds a lease for 1 s from the time at which it sent a probe that a quorum has echoed. The lease therefore expires
// before a successor can be elected, and the leader can serve reads without a round trip.
//
// # Failures
//
//   - If a leader has not reported for 2 s or is no longer eligible, the next eligible member takes over. The home
//     leads again after it has been eligible for 30 s.
//   - Without a reachable quorum there are no new decisions. Earlier decisions remain in force.
//   - A region whose database was lost or rolled back has lost its vote. It votes again only after it has recovered the
//     vote from its peers and stores all entries that they store.
package election
