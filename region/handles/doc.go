// Package handles decides who holds a handle: in the one region that owns it at the time (I10), wherever the
// question is asked.
//
//	here the owner     commit or read, wait until peers store what the answer rests on, answer
//	another the owner  send the request over the link, wait until this region has
//	                   applied what the answer rests on (or 1 s), relay the answer
//	that link is down  send it to a third region, which forwards it to the owner
//
// Who the owner is, package election has the regions agree on (led.go). In a world of one or two regions, and until
// all regions run a build that takes part, topology.yaml says it (fixed.go).
//
// Spellings of a name that differ only in how accents are encoded, or in invisible characters, are one handle (spelling.go).
//
// An atomic batch with handles is written where its client is:
//
//	batch.go     the batch's region has all handles reserved, commits all lines in one entry, or gives the reservations up
//	reserve.go   an owner reserves a handle as it would claim it, and so lends the next decision about it to that region
//	settle.go    an owner that meets a reservation asks that region, applies what it has decided, and goes on
//
// # Guarantees
//
// Claims and releases of one handle form one linear history. No answer rests on an
// entry that the loss of one region could undo: every one of them, a refusal and a
// read too, waits for peers, so that a restarted owner needs no memory of what it
// told whom. With no peer registered, the local commit suffices.
//
// # Failures
//
//	owner not heard of, refuses the connection,
//	or answers that it cannot decide now           ErrOwnerAway, no effect
//	link breaks after the request was sent         region.ErrUnknown for a write,
//	                                               ErrOwnerAway for a read
//	no peer stores the entry in time               ErrNotAcknowledged; the claim may stand
//	the handle is reserved for a batch of a
//	region that cannot be asked                    *region.Reservation, no effect
//	a forwarded request reaches a region that
//	does not own the handle                        ErrNotOwner, unless it is to forward it once more
//
// Where the regions have agreed, the caller tries again after an error that means no effect: see Again.
package handles
