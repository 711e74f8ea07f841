package region

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// Progress records how much of one log a region has stored and applied.
type Progress struct {
	Stored   uint64
	Checksum Checksum // the log's checksum at the entry Stored
	Applied  uint64   // the last applied entry; never greater than Stored
	Ordinal  uint64   // the number of the last applied event
}

// SnapshotHeader names the region that produced a snapshot (the donor), and gives its progress in every log, including
// its own. The snapshot also contains the entries that the donor had stored but not applied.
type SnapshotHeader struct {
	Donor      string                   `json:"donor"`
	Logs       map[crdt.Origin]Progress `json:"logs"`
	StampFloor crdt.Stamp               `json:"clock"`           // an upper bound on the stamps of the tombstones that the donor has collected
	Rows       int64                    `json:"rows"`            // the estimated number of rows in the snapshot
	Texts      bool                     `json:"texts,omitempty"` // true if Format is format.Text or later

	// Deletions is true if the donor has applied a deletion or an expiry, so that a record missing from the snapshot
	// may have been deleted.
	Deletions bool `json:"deletions,omitempty"`

	// Format is a version that supports the classes of all rows. If Deletions is set, it also supports every event that
	// the donor has applied.
	Format format.Version `json:"-"`
}

// Vector returns the version vector that the donor had applied.
func (h SnapshotHeader) Vector() crdt.Vector {
	v := crdt.Vector{}
	for log, p := range h.Logs {
		v[log] = p.Applied
	}
	return v
}

// AppliedFormat returns a format that supports every event that the donor has applied, or 0 if a format before
// format.Deletion suffices.
func (h SnapshotHeader) AppliedFormat() format.Version {
	if !h.Deletions {
		return 0
	}
	return h.Format
}
