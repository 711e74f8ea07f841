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
	Origin              crdt.Origin           `json:"origin"`              // the sending region and its current epoch
	Instance            string                `json:"instance"`            // the ID of the sending process, which reveals a restart and thus a possibly restored database (I14)
	Head                LogHead               `json:"head"`                // the last entry of the sender's current log
	Stored              crdt.Vector           `json:"-"`                   // the log entries that the sender has durably stored, applied or not; peers treat this as an acknowledgement
	Applied             crdt.Vector           `json:"-"`                   // the entries that are visible to the sender's readers
	MissingDeps         crdt.Vector           `json:"-"`                   // log entries that the sender must receive before it can apply the entries that it has stored
	AppliedEventCounts  crdt.Vector           `json:"-"`                   // for each log, the number of events that the sender has applied
	FirstRetained       crdt.Vector           `json:"-"`                   // the first entry of each log that the sender still retains
	Ready               bool                  `json:"ready"`               // the sender serves clients
	NeedsSnapshot       bool                  `json:"needs,omitempty"`     // the sender needs a snapshot and can install one; it may still be serving
	Leaving             bool                  `json:"leaving,omitempty"`   // the sender was removed from topology.yaml, and waits until its peers store all of its entries
	LogUnverified       bool                  `json:"unproven,omitempty"`  // the sender has not yet ruled out that its own log was rolled back (I14)
	ReplayingOwnStream  bool                  `json:"salvaging,omitempty"` // the sender is still reading its own NATS stream to recover log entries that its database may have lost
	MayLackHandleWrites bool                  `json:"doubtful,omitempty"`  // the sender's database may lack claims or releases of handles (unique names) that a peer stores
	MayLackDeletions    bool                  `json:"unmet,omitempty"`     // the sender may have been restored from a backup, and may lack deletions whose tombstones its peers have purged
	ApplyStalled        bool                  `json:"stalled,omitempty"`   // the sender's latest attempt to merge remote entries failed
	AwaitsEntries       bool                  `json:"awaits,omitempty"`    // a client of the sender has recently waited for a version vector, so peers should ship without delay
	SettingValues       bool                  `json:"setting,omitempty"`   // the sender may be about to set a counter or a stock, so no other region may
	EscrowEpoch         uint32                `json:"till,omitempty"`      // identifies the sender's current escrow account for selling stock; older builds send 0
	FreshnessRound      uint64                `json:"round"`               // incremented whenever the sender asks its peers for fresh reports, to check that it has caught up (I13)
	Format              format.Version        `json:"format,omitempty"`    // the newest entry format that the sender reads; older builds send 0, meaning format.Initial
	SentAt              time.Time             `json:"sent_at"`             // the send time, by the sender's physical clock
	Heartbeat           time.Time             `json:"beat,omitzero"`       // all writes that the sender began before this time are in its log, up to Head; zero from older builds
	Echoes              map[string]ReportEcho `json:"echoes,omitempty"`
	Decommissioning     []string              `json:"parting,omitempty"` // removed regions from which the sender may still accept log entries

	// Checksums holds the running checksum of each peer's current log, up to the last entry that the sender has stored.
	// A mismatch shows that the log has forked.
	Checksums map[crdt.Origin]Checksum `json:"sums,omitempty"`
	// LogsAwaitingDeps lists the logs that the sender has spent most of the last second not applying, because entries on
	// which they depend had not arrived. It omits a log that waits for another region's large batches.
	// Older builds send none.
	LogsAwaitingDeps []crdt.Origin `json:"awaiting_deps,omitempty"`
	// WorldDigest is a hash of the membership and shard ownership in the sender's topology.yaml, by which peers detect
	// differing configurations. The first release sends none.
	WorldDigest string `json:"world,omitempty"`
	// Pins lists the data residency rules (key prefix to region) that the sender enforces. Rules from its own
	// topology.yaml may be omitted. Older builds send none.
	Pins Pins `json:"pins,omitempty"`
	// Indexes tells for each secondary index in the sender's topology.yaml, by name, whether it is complete. Older builds
	// send none.
	Indexes map[string]bool `json:"indexes,omitempty"`

	Vote                  *Vote             `json:"vote,omitempty"`     // the sender's Paxos acceptor state; nil from an older build, or if the database has lost it
	VoteWithheld          bool              `json:"withheld,omitempty"` // the sender is temporarily omitting its Paxos state; a nil Vote then does not mean that the state is lost
	Proposal              *Proposal         `json:"proposes,omitempty"` // the sender's current Paxos proposal, or nil
	EligibleToLead        bool              `json:"able,omitempty"`     // the sender can be elected as a leader for handles (unique names)
	ResignedTerms         map[string]uint64 `json:"resigned,omitempty"` // for each group of shards, the last term in which the sender resigned as leader; keyed by home region
	NormalizesHandleNames bool              `json:"folds,omitempty"`    // the sender's build applies Unicode normalization to handles (unique names)
	PacksPrefs            bool              `json:"packs,omitempty"`    // the sender's build can store a prefs record as one row
	LeadershipProbe       uint64            `json:"ask,omitempty"`      // a number that peers send back at once, to confirm that they still accept the sender as leader; 0 from older builds
}

// FeatureCheck reports whether the build that sent a report supports a capability that older builds lack. Regions use a
// capability only once all of them support it; see position.View.PeersWithoutFeature.
type FeatureCheck func(*Report) bool

// ReadsFormat returns a FeatureCheck that reports whether the sender can read entries of the given version.
func ReadsFormat(version format.Version) FeatureCheck {
	return func(r *Report) bool { return r.Format >= version }
}

// NormalizesHandleNames reports whether the build that sent the status report applies Unicode normalization to handles
// (unique names).
func NormalizesHandleNames(r *Report) bool { return r.NormalizesHandleNames }

// SupportsElections reports whether the sender of r takes part in leader elections for handles.
func SupportsElections(r *Report) bool { return r.LeadershipProbe > 0 }

// LogHead identifies the last entry of a log.
type LogHead struct {
	Seq      uint64   `json:"seq"`
	Ordinal  uint64   `json:"ordinal"`
	Checksum Checksum `json:"checksum"`
}

// ReportEcho acknowledges a peer's latest status report. It carries that report's send and arrival times back to the
// peer, which estimates the clock offset from them as NTP does (RFC 5905, section 8).
type ReportEcho struct {
	Instance        string    `json:"instance"`          // the ID of the peer process whose status report is acknowledged; "" if none can be acknowledged yet
	FreshnessRound  uint64    `json:"round"`             // copied from the acknowledged status report, so that the peer can recognize a fresh response
	Epoch           uint32    `json:"epoch,omitempty"`   // the peer's highest known epoch; 0 if unknown
	PreviousEpoch   uint32    `json:"former,omitempty"`  // the peer's highest known epoch before its latest restart
	LeadershipProbe uint64    `json:"ask,omitempty"`     // copied from the peer's latest status report, so that the peer can confirm that it is still the leader
	Promised        Ballot    `json:"promised,omitzero"` // a Paxos promise that the peer made but has lost, for example in a restore; otherwise zero
	Silent          bool      `json:"silent,omitempty"`  // nothing arrives from the peer any more, and what has arrived is stored or refused
	SentAt          time.Time `json:"sent_at"`           // when the report was sent, by the clock of its sender
	ReceivedAt      time.Time `json:"received_at"`       // when the report arrived, by the clock of its receiver
}

// Lag is how far a region is behind one log.
type Lag struct {
	Entries uint64
	Writes  uint64
	// Age is the age of the oldest unapplied entry, corrected for clock offset. It is zero if all entries are applied.
	Age time.Duration
	// OriginUnreachable is true if the region that writes the log is reachable neither directly nor through a peer. Age
	// is then the time since the last contact.
	OriginUnreachable bool
	// RelayPeer is the peer that reports the log's position while the writing region is not directly reachable.
	RelayPeer string
	// TimeToCatchUp estimates when the lag will reach zero, from the recent write and apply rates. It is negative while
	// unknown: during the first second, and while the lag is not shrinking.
	TimeToCatchUp time.Duration
}
