package region

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// Report is the status message that a region sends to every peer each second and after it applies entries. It is the
// only replication message besides the log: liveness, retention, acknowledgements, freshness and lag are all derived
// from it.
//
// The JSON member names are part of the protocol between regions. Package stream adds the vectors, as strings.
type Report struct {
	Origin           crdt.Origin     `json:"origin"`              // the sending region and its current epoch
	Instance         string          `json:"instance"`            // the ID of the sending process; a later process may have an older database (I14)
	Head             Head            `json:"head"`                // the last entry of the sender's current log
	Stored           crdt.Vector     `json:"-"`                   // the entries in the sender's database, applied or not; this acknowledges them
	Applied          crdt.Vector     `json:"-"`                   // the entries that are visible to the sender's readers
	MissingDeps      crdt.Vector     `json:"-"`                   // the entries that the sender lacks and on which its stored entries depend
	Ordinals         crdt.Vector     `json:"-"`                   // like Applied, but counted in events instead of entries
	FirstRetained    crdt.Vector     `json:"-"`                   // the first entry of each log that the sender still retains
	Ready            bool            `json:"ready"`               // the sender serves clients
	NeedsSnapshot    bool            `json:"needs,omitempty"`     // the sender needs a snapshot and can install one; it may still be serving
	Leaving          bool            `json:"leaving,omitempty"`   // the sender was removed from topology.yaml, and waits until its peers store all of its entries
	Unverified       bool            `json:"unproven,omitempty"`  // the sender is still checking with its peers whether it may continue its log (I14)
	Replaying        bool            `json:"salvaging,omitempty"` // the sender's stream may hold entries of its previous logs that no database stores
	MayLackDecisions bool            `json:"doubtful,omitempty"`  // the sender's database may lack handle claims or releases that a peer stores
	Unsynced         bool            `json:"unmet,omitempty"`     // the sender may lack deletions whose tombstones other regions have collected
	Stalled          bool            `json:"stalled,omitempty"`   // the sender's latest attempt to merge remote entries failed
	EscrowEpoch      uint32          `json:"till,omitempty"`      // the epoch that identifies the sender's escrow account for stock; older builds send 0
	Round            uint64          `json:"round"`               // how many times the sender has started a freshness check with its peers (I13)
	Format           format.Version  `json:"format,omitempty"`    // the newest entry format that the sender reads; older builds send 0, meaning format.Initial
	SentAt           time.Time       `json:"sent_at"`             // the send time, by the sender's physical clock
	Heartbeat        time.Time       `json:"beat,omitzero"`       // Head includes all writes begun before this time on the sender's clock; zero from older builds
	Echoes           map[string]Echo `json:"echoes,omitempty"`
	Decommissioning  []string        `json:"parting,omitempty"` // regions removed from the sender's topology.yaml whose entries it may still store

	// Checksums holds the checksum of each peer's current log at the entry given in Stored.
	Checksums map[crdt.Origin]Checksum `json:"sums,omitempty"`
	// WorldDigest is the digest of the topology.yaml from which the sender derives handle ownership. The first release
	// sends none.
	WorldDigest string `json:"world,omitempty"`
	// Pins lists the pins that the sender enforces. Pins from its own topology.yaml may be omitted. Older builds send
	// none.
	Pins Pins `json:"pins,omitempty"`

	Vote         *Vote             `json:"vote,omitempty"`     // the sender's Paxos acceptor state; nil from an older build, or if the database has lost it
	VoteWithheld bool              `json:"withheld,omitempty"` // the sender cannot confirm its vote now, so peers must not treat the vote as lost
	Proposal     *Proposal         `json:"proposes,omitempty"` // the sender's current Paxos proposal, or nil
	Eligible     bool              `json:"able,omitempty"`     // the sender is eligible to be a leader for handles
	Resigned     map[string]uint64 `json:"resigned,omitempty"` // for each home region, the latest term from which the sender has resigned as leader
	FoldsNames   bool              `json:"folds,omitempty"`    // the sender's build normalizes handle names with Fold
	Probe        uint64            `json:"ask,omitempty"`      // a number that peers echo at once, to confirm that they still follow the sender; 0 from older builds
}

// Feature reports whether the build that sent a report supports a capability that older builds lack. Regions use a
// capability only once all of them support it; see position.View.PeersWithout.
type Feature func(*Report) bool

// ReadsFormat returns a Feature that reports whether the sender can read entries of the given version.
func ReadsFormat(version format.Version) Feature {
	return func(r *Report) bool { return r.Format >= version }
}

// FoldsNames reports whether the sender of r normalizes handle names with Fold.
func FoldsNames(r *Report) bool { return r.FoldsNames }

// SupportsElections reports whether the sender of r takes part in leader elections for handles.
func SupportsElections(r *Report) bool { return r.Probe > 0 }

// Head identifies the last entry of a log.
type Head struct {
	Seq      uint64   `json:"seq"`
	Ordinal  uint64   `json:"ordinal"`
	Checksum Checksum `json:"checksum"`
}

// Echo acknowledges a peer's latest report. It returns the report's round and send time together with its arrival time,
// from which the peer estimates the clock offset as NTP does (RFC 5905, section 8).
type Echo struct {
	Instance      string    `json:"instance"`          // the peer's process that is acknowledged; "" if none can be acknowledged yet
	Round         uint64    `json:"round"`             // the Round of the acknowledged report
	Epoch         uint32    `json:"epoch,omitempty"`   // the peer's highest known epoch; 0 if unknown
	PreviousEpoch uint32    `json:"former,omitempty"`  // the peer's highest epoch that was known before its current process first reported
	Probe         uint64    `json:"ask,omitempty"`     // the Probe of the peer's latest report
	Promised      Ballot    `json:"promised,omitzero"` // a ballot that the peer promised earlier, if higher than the one that it now reports; otherwise zero
	SentAt        time.Time `json:"sent_at"`           // when the report was sent, by the clock of its sender
	ReceivedAt    time.Time `json:"received_at"`       // when the report arrived, by the clock of its receiver
}

// Lag is how far a region is behind one log.
type Lag struct {
	Entries uint64
	Writes  uint64
	// Age is the age of the oldest unapplied entry, corrected for clock offset. It is zero if all entries are applied.
	Age time.Duration
	// OriginUnreachable is true if no reachable region receives reports from the log's region. Age is then the time
	// since the last contact.
	OriginUnreachable bool
	// Via is the peer that reports the log's head while the log's region is not directly reachable.
	Via string
	// TimeToCatchUp estimates when the lag will reach zero, from the recent write and apply rates. It is negative while
	// unknown: during the first second, and while the lag is not shrinking.
	TimeToCatchUp time.Duration
}
