package region

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// MaxEntryBytes is the maximum size of an encoded entry. The writer limits a group commit to this size, and an entry
// must fit into one JetStream message.
const MaxEntryBytes = 512 << 10

// Checksum is a hash chain over a log up to and including one entry. If a log has forked, the two branches have
// different checksums (I14).
type Checksum [16]byte

// String returns the checksum in hexadecimal.
func (c Checksum) String() string { return hex.EncodeToString(c[:]) }

// MarshalText encodes the checksum in hexadecimal.
func (c Checksum) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (c *Checksum) UnmarshalText(text []byte) error {
	if len(text) != hex.EncodedLen(len(c)) {
		return fmt.Errorf("checksum %q is not %d bytes in hexadecimal", text, len(c))
	}
	_, err := hex.Decode(c[:], text)
	return err
}

// Next returns the checksum that results from appending the encoded entry body to a log whose checksum is c.
func (c Checksum) Next(body []byte) Checksum {
	h := sha256.New()
	h.Write(c[:])
	h.Write(body)
	var sum [sha256.Size]byte
	return Checksum(h.Sum(sum[:0])[:len(c)])
}

// Entry is the log record of one group commit. It is stored as one outbox row, sent as one JetStream message, and
// applied atomically.
type Entry struct {
	Origin       crdt.Origin
	Seq          uint64      // the position in the origin's log, from 1 and without gaps (I2)
	Deps         crdt.Vector // the version vector that the region had applied before this commit; Deps[Origin] is Seq-1
	FirstOrdinal uint64      // the number of Events[0] within the log; later events are numbered consecutively
	CommittedAt  time.Time   // the origin's physical clock, to the microsecond
	Events       []Event

	// Format is the format version of Payload. Encode and Decode set it.
	Format format.Version
	// Payload is the encoded entry, checksum included. Encode and Decode set it.
	Payload []byte
	// Checksum is the log's hash chain at this entry, as recorded in Payload.
	Checksum Checksum

	EntryHints
	// PinnedRecords lists the records that this commit changed but that must not leave this region. Events holds only
	// placeholders for those changes. The list is set only in the writing region.
	PinnedRecords []Ref
}

// LastOrdinal returns the number of the entry's last event.
func (e *Entry) LastOrdinal() uint64 { return e.FirstOrdinal + uint64(len(e.Events)) - 1 }

// RequiredDeps returns the dependencies that must be applied before the entry even if causal delivery is disabled, or
// regions would diverge (I7).
//
// Usually these are only the set additions that the entry replaces or removes. Sets have no tombstones, so an addition
// that arrived after its removal would survive. An entry with a text edit, a deletion, an expiry or an erasure requires
// all of Deps.
func (e *Entry) RequiredDeps() crdt.Vector {
	v := crdt.Vector{}
	for i := range e.Events {
		if kind := e.Events[i].Kind; kind == TextSplice || kind == RecordDelete || kind == ExpirySet || kind == ErasureStep {
			return e.Deps
		}
		for _, d := range e.Events[i].Dots {
			if d.Origin != e.Origin {
				v[d.Origin] = max(v[d.Origin], d.Seq)
			}
		}
	}
	return v
}

// ExtendsChecksumChain reports whether e continues, byte for byte, the log whose checksum is prev.
func (e *Entry) ExtendsChecksumChain(prev Checksum) bool {
	return prev.Next(e.Payload[:len(e.Payload)-len(e.Checksum)]) == e.Checksum
}

// Errors of Decode. An entry that cannot be decoded halts the replication of its log; it is never skipped (I5).
var (
	ErrCorrupt     = errors.New("entry is corrupt")
	ErrNewerFormat = errors.New("entry has a newer format: upgrade this region")
)

// EntryHints are facts about an entry that accompany it in the stream, but are not part of its payload. A hint is false
// if it is unknown, as for an entry that was read from a database or written by an older build.
type EntryHints struct {
	NoClientWaiting bool // no client waits for other regions to store the entry
	Traced          bool // the entry contains a write of a traced request
	IsBulk          bool // the entry belongs to large batches, whose new records are not cached
}

// EncodedEntry is an entry in its encoded form, as the log stores it.
type EncodedEntry struct {
	Seq          uint64
	Payload      []byte
	MayShipLater bool // true if the shipper may delay the entry by a few milliseconds
	EntryHints
}
