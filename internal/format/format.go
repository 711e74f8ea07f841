// Package format lists the versions of the encoding of log entries and snapshots.
//
// A new class, event kind or merge rule needs a new version. A build reads every version up to Newest and rejects later ones.
// Each entry is encoded in the oldest version that can represent its events, and a region accepts a write that needs a
// version only after every region has reported that it reads that version. This is what permits rolling upgrades.
//
// Releases are named by their commits:
//
//	release    reads up to
//	be7cf63    Initial (1)
//	210faf3    Text (2)
//	528b526a   Stock (6)
package format

// Version is a format version. It is the first byte of an encoded entry, and also appears as a number in snapshots, in reports
// between regions and in the X-Format header. Zero means none or unknown.
type Version byte

// The numbers are stored, and must never change.
const (
	// Initial is the first format. It has the record classes profile, counter, tags, prefs and handle. Every release
	// reads it.
	Initial Version = 1

	// Text adds collaborative text records. It also adds the placeholders that replace writes to region-pinned keys in
	// the replicated log. Release 210faf3 is the first to read it.
	Text Version = 2

	// Deletion adds the deletion and expiry of records. Builds without it ignore the headers X-Expires and If-Match.
	// Release 528b526a is the first to read it.
	Deletion Version = 3

	// Atomic adds atomic batches, which can reserve unique names. Older builds would commit the writes of such a batch
	// one by one. Release 528b526a is the first to read it.
	Atomic Version = 4

	// Erasure adds the permanent erasure of user data, and the garbage collection of released unique names. Release
	// 528b526a is the first to read it.
	Erasure Version = 5

	// Stock adds stock records (inventory counters that never fall below 0). Release 528b526a is the first to read it.
	Stock Version = 6

	// Generation makes a write after a record's expiry start a fresh record (a new generation), for every data type. It
	// also lets a deletion hide a record's rows at once and remove them later. The release after 528b526a is the first
	// to read it.
	Generation Version = 7
)

// Newest is the latest version that this build reads.
const Newest = Generation
