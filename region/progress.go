package region

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// LogProgress records how much of one log a region has stored and applied.
type LogProgress struct {
	Stored   uint64
	Checksum Checksum // the log's running checksum up to the last stored entry
	Applied  uint64   // the last applied entry; never greater than Stored
	Ordinal  uint64   // the number of the last applied event
}

// SnapshotHeader names the region that produced a snapshot (the donor), and gives its progress in every log, including
// its own. The snapshot also contains the entries that the donor had stored but not applied.
type SnapshotHeader struct {
	Donor         string                      `json:"donor"`
	Logs          map[crdt.Origin]LogProgress `json:"logs"`
	StampFloor    crdt.Stamp                  `json:"clock"`           // an upper bound on the timestamps of the tombstones that the sending region has garbage-collected
	EstimatedRows int64                       `json:"rows"`            // the estimated number of rows in the snapshot
	MayHaveTexts  bool                        `json:"texts,omitempty"` // true if the snapshot's format version supports text records

	// HasDeletions is true if the sending region has applied a deletion or an expiry, so that a record missing from the
	// snapshot may have been deleted.
	HasDeletions bool `json:"deletions,omitempty"`

	// Format is the version of the snapshot's encoding, which is new enough for all of its rows. If HasDeletions is
	// set, the version is also new enough for every event that the sending region has applied.
	Format format.Version `json:"-"`
}

// Vector returns the version vector of the state in the snapshot.
func (h SnapshotHeader) Vector() crdt.Vector {
	v := crdt.Vector{}
	for log, p := range h.Logs {
		v[log] = p.Applied
	}
	return v
}

// AppliedFormat returns the format version that a build must support to use the snapshot's data. Versions older than
// format.Deletion are reported as 0.
func (h SnapshotHeader) AppliedFormat() format.Version {
	if !h.HasDeletions {
		return 0
	}
	return h.Format
}
