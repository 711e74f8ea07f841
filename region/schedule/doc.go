// Package schedule decides which work a region's writer does next, and how much of it goes into one transaction. It
// performs no I/O and reads no clock.
//
// Requests are single writes and small batches. All other work is bulk work, and is done in slices:
//
//   - Requests and slices alternate, and the kinds of bulk work take turns, so no
//     kind starves. Large merges get several turns in a row. Where commits are slow, a few requests join a slice of
//     batches.
//   - A slice takes minSlice beyond the fixed cost of a commit, or more beside large or slow commits of
//     requests. It grows to maxIdleSlice while no request comes.
//   - For each row of requests that is committed while a merge waits, merges may apply four. Only if that debt exceeds
//     a slice does a request wait for more than one.
//   - While the backlog of merges or of garbage grows, their slices grow with it, and batches pause. Clients thus slow
//     down until the backlog is flat. A large backlog that shrinks gets no more than the debt.
//   - Batches also pause briefly while requests arrive, and longer while a peer falls behind in applying this region's log.
package schedule
