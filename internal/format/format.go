// Package format lists the versions of the encoding of log entries and snapshots.
//
// A new class, event kind or merge rule needs a new version. A build reads every version up to Newest and rejects later ones.
// Each entry is encoded in the oldest version that can represent its events, and a region accepts a write that needs a
// version only after every region has reported that it reads that version. This is what permits rolling upgrades.
//
// Earlier releases read these versions:
//
//	release    reads up to
//	0.1        Initial (1)
//	0.2        Text (2)
//	0.3        Stock (6)
package format

// Version is a format version. It is the first byte of an encoded entry, and also appears as a number in snapshots, in reports
// between regions and in the X-Format header. Zero means none or unknown.
type Version byte

// The format versions. Their numbers are stored on disk, and must never change.
const (
	// Initial is the first format. It has the record classes profile, counter, tags, prefs and handle. Every release
	// reads it.
	Initial Version = 1

	// Text is the format that adds collaborative text records. It also adds log placeholders for writes that must not
	// leave their region.
	Text Version = 2

	// Deletion is the format that adds record deletion and expiry. Older builds ignore X-Expires and If-Match.
	Deletion Version = 3

	// Atomic is the format that adds atomic batches. Older builds would commit such a batch one write at a time.
	Atomic Version = 4

	// Erasure is the format that adds permanent erasure of user data, and garbage collection of released handles.
	Erasure Version = 5

	// Stock is the format that adds inventory counters that never fall below 0.
	Stock Version = 6

	// Generation is the format in which a write to any expired record starts a new, empty record. It also allows the
	// rows of a deleted record to be removed in the background.
	Generation Version = 7

	// Conditional adds no event and changes nothing that is stored. In X-Format it announces conditional writes, pages of
	// sets, durations, counter.set and stock.set. Older builds ignore If-None-Match and unknown query parameters.
	Conditional Version = 8
)

// Newest is the latest version that this build reads.
const Newest = Conditional
