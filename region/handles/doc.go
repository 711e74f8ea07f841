// Package handles serves claims, releases and reads of handles, which are globally unique names. Any region accepts a
// request, but only the handle's current owner executes it (I10).
//
//   - The owner commits or reads, waits until peers store the entry that the result depends on, and responds.
//   - Any other region forwards the request to the owner, waits up to 1 s until it has applied that entry itself, and
//     relays the response.
//   - If the link to the owner is down, the request goes through a third region.
//
// The owner is the leader that package election has elected (elected.go). In a world with fewer than three voters, and
// until all regions run a build that votes, topology.yaml names the owner (fixed.go).
//
// Spellings of a name that differ only in how accents are encoded, or in invisible characters, are one handle (spelling.go).
//
// The lines of a plain batch are independent (each.go). Those for one owner travel in one POST /claim (claim.go).
//
// An atomic batch with handles is a two-phase commit, coordinated by the region that received it:
//
//   - The coordinator has all handles reserved, and then commits all lines in one entry or aborts (batch.go).
//   - An owner makes a reservation as durable as a claim. From then on only the coordinator may change the handle
//     (reserve.go).
//   - An owner that finds a reservation asks the coordinator for the outcome, applies it, and continues (settle.go).
//
// # Guarantees
//
// Claims and releases of one handle are linearizable. No response depends on an entry that the loss of one region could
// undo. Refusals and reads wait for peers just as successful claims do, so a restarted owner need not remember which
// entries clients have seen. With fixed owners and no registered peer, the local commit suffices.
//
// # Failures
//
//   - The owner is unreachable, refuses the connection, or cannot serve handles now: ErrOwnerUnavailable, with no
//     effect.
//   - The link breaks after the request was sent: region.ErrUnknownOutcome for a write, ErrOwnerUnavailable for a read.
//   - Too few peers store the entry in time: ErrNotAcknowledged. The claim may have taken effect.
//   - The handle is reserved and the coordinator is unreachable: *region.Reservation, with no effect.
//   - A forwarded request reaches a region that is not the owner: ErrNotOwner, unless the request has ForwardOnwardHeader.
//
// With elected owners, the caller retries after an error that had no effect: see WaitToRetry.
package handles
