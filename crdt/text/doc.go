// Package text merges texts that people edit at the same time in several regions. Like package crdt it is pure.
//
//	op, err := d.Splice(at, remove, insert, seen, us)   a client's edit of the version that it has seen
//	d.Apply(op, dot, deps)                              the same in every region
//	more := d.Collect(stable, most)                     forget what everybody has seen, a part at a time
//	gone, rows := d.Changes()                           rows to delete, and then to write, since the last call
//	d = New(rows)                                       the document of these rows, in any order
//	d = Join(d, e, dv, ev)                              two states, where no log leads from one to the other
//
// # Promises
//
// An insertion stays whole. So does what somebody types letter by letter, forwards or backwards, while others type at the
// same place. There is one exception: if he goes back to before his first letter, and has not looked at what has arrived
// there from others, that stays between his letters.
//
// A deletion removes the letters that its writer saw, and no others. Regions that applied the same ops have the same text.
//
// # Algorithm
//
// The order of letters is that of FugueMax (Weidner and Kleppmann, "The Art of the Fugue", 2023), which is proven to mix
// letters as little as can be. RGA mixes what people typed backwards, and for YATA there is no such proof.
//
// FugueMax is published as a tree of letters, in which removed ones stay for ever. Here the letters are a list, and an
// insertion goes where the tree would have it. To find that place it is enough to know, of the letters that some region
// has yet to see, after which one each was inserted, and what its writer had seen. Of older ones that is forgotten, and
// those that were removed are forgotten altogether.
//
// # Rows
//
// A run is letters of one log with successive numbers, and one row:
//
//	 place         | origin | letter | value  | seq | removed | after | seen
//	---------------+--------+--------+--------+-----+---------+-------+-----------
//	             0 |        |      0 |        |   0 |         |       | us=1
//	 1000000000000 | us     |      1 | Hello  |   1 |         |       |
//	 1250000000000 | eu     |      1 | , dear |   7 | ap=4    | us 5  | eu=6,us=1
//	 2000000000000 | us     |      6 |  world |   1 |         |       |
//
// In the order of their places, the rows that are not removed are the text. The first row is always there. It says which
// versions are too old for an edit. An edit writes the runs that it inserts, removes or splits. Where many were inserted
// between two, it also gives new places to some neighbours now and then. Places are a region's own, and so is how letters
// are divided into runs: to compare regions, compare texts.
//
// # Cost
//
// An edit looks at some hundred runs, and at a summary of each 256 others. After two regions were cut off from each other,
// and in each somebody typed 20,000 letters at the same place, an edit is applied in 1 to 20 µs.
//
// One habit costs more: to read letter by letter what another has typed long ago, and after each letter to type one behind
// it. Such an edit takes 10 ns for each run that the other had typed on by then: 0.1 ms for 10,000.
//
// # What it relies on
//
// Delivery is causal (I6) and, per origin, in order and exactly once (I5).
//
// Whoever writes something that has yet to arrive has seen what Collect was told is stable. position.View.Stable returns
// what every region has applied, and a region only loses that if its database is put back from an older copy. So a region
// that starts must not call Splice before it has applied what another one had, which was not put back itself. Readiness
// (I13) waits for that, but only for 5 s if no peer is in reach: then position.View.WhyUnwritable has edits refused until
// one is, and the region has caught up with it.
//
// The package cannot make up for it. An edit of so old a text looks like any other to a region that still has all letters,
// and goes where they tell. A region that has collected them cannot know that place, and the texts would differ for good.
package text
