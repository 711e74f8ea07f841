package region

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// Progress is how far one log has come in a region.
type Progress struct {
	Stored   uint64
	Checksum Checksum // of the log up to Stored
	Applied  uint64   // Invariant: Applied <= Stored
	Ordinal  uint64   // last event applied
}

// SnapshotHeader says whose state a snapshot is, and how far each log, the region's
// own included, had come in it. Entries that were stored and not applied come with it.
type SnapshotHeader struct {
	Donor string                   `json:"donor"`
	Logs  map[crdt.Origin]Progress `json:"logs"`
	Floor crdt.Stamp               `json:"clock"`           // no tombstone that the donor has collected has a higher stamp
	Rows  int64                    `json:"rows"`            // an estimate
	Texts bool                     `json:"texts,omitempty"` // Format is above 1

	// Deletions: the donor has applied a deletion or an expiry, so a record that it lacks may have been deleted.
	Deletions bool `json:"deletions,omitempty"`

	// Format is one that has all classes of the rows, and with Deletions all events that the donor has applied.
	Format format.Version `json:"-"`
}

// Vector is what had been applied.
func (h SnapshotHeader) Vector() crdt.Vector {
	v := crdt.Vector{}
	for log, p := range h.Logs {
		v[log] = p.Applied
	}
	return v
}

// Applied is a format that has all events that the donor has applied; 0 if those before format.Deletion do.
func (h SnapshotHeader) Applied() format.Version {
	if !h.Deletions {
		return 0
	}
	return h.Format
}
