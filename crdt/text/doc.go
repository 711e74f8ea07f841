// Package text is a sequence CRDT for texts that are edited concurrently in several regions. Like package crdt, it is
// pure.
//
//	op, err := d.Splice(at, remove, insert, seen, us)   turn a client's edit of the version seen into an op
//	d.Apply(op, dot, deps)                              apply the op, in every region
//	more := d.Collect(stable, limit)                    garbage-collect tombstones incrementally
//	gone, rows := d.Changes()                           rows to delete, and then to write, since the last call
//	d = New(rows)                                       load a document from its rows, in any order
//	d = Join(d, e, dv, ev)                              merge two states, when a snapshot is installed
//
// # Guarantees
//
// Concurrent insertions at the same position are not interleaved, even if they are typed character by character,
// forwards or backwards. There is one exception: if an author moves back before their own first character without
// having read what others inserted there, that text ends up between the author's characters.
//
// A deletion removes exactly the characters that its author saw. Regions that have applied the same ops have the same
// text.
//
// # Algorithm
//
// Characters are ordered as in FugueMax (Weidner and Kleppmann, "The Art of the Fugue", 2023), which provably minimizes
// interleaving. RGA interleaves text that is typed backwards, and YATA has no such guarantee.
//
// FugueMax is published as a tree of characters that keeps tombstones for ever. This package keeps a list, and puts
// each insertion where the tree would put it. That requires two facts about each character that some region has not yet
// applied: the character after which it was inserted, and the version that its author had seen. For older characters
// these facts are discarded, and so are their tombstones.
//
// # Rows
//
// A run is a sequence of consecutively numbered characters from one log. It is stored as one row:
//
//	 place         | origin | letter | value  | seq | removed | after | seen
//	---------------+--------+--------+--------+-----+---------+-------+-----------
//	             0 |        |      0 |        |   0 |         |       | us=1
//	 1000000000000 | us     |      1 | Hello  |   1 |         |       |
//	 1250000000000 | eu     |      1 | , dear |   7 | ap=4    | us 5  | eu=6,us=1
//	 2000000000000 | us     |      6 |  world |   1 |         |       |
//
// The text consists of the rows that are not removed, sorted by place. The first row always exists, and records the
// oldest version that can still be edited. An edit writes the runs that it inserts, removes or splits. After many
// insertions at one position, it also renumbers the places of some neighbours. Places and run boundaries differ between
// regions, so compare regions by their texts, not by their rows.
//
// # Cost
//
// An edit examines a few hundred runs, plus one summary for every 256 other runs. After a partition during which two
// regions each inserted 20,000 characters at the same position, applying an edit takes 1 to 20 µs.
//
// One pattern costs more: an author receives another author's old edits one character at a time, and inserts a
// character after each. Such an edit takes 10 ns for each run that the other author has inserted since: 0.1 ms for
// 10,000.
//
// # Assumptions
//
// Delivery is causal (I6) and, per origin, in order and exactly once (I5).
//
// The author of every op that has yet to arrive has seen the stable vector passed to Collect. position.View.StableVector
// returns what every region has applied, and a region falls behind that vector only if its database is restored from a
// backup. A starting region must therefore not call Splice until it has caught up with a peer that was not restored
// itself. Readiness (I13) waits for that, but only for 5 s if no peer is reachable. After that,
// position.View.WhyUnwritable rejects edits until the region has reached a peer and caught up.
//
// The package cannot detect a violation. A region that still has all tombstones would position an edit of such an old
// version normally, while a region that has collected them cannot find that position, and the texts would diverge
// permanently.
package text
