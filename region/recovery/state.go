package recovery

import "errors"

// ErrInvariant reports a state that a correct program cannot reach with an intact database.
var ErrInvariant = errors.New("the region has stopped to protect its data; keep its log output and see docs/runbook.md#broken-invariant")

// State is a state of either recovery state machine, [LogMachine] or [DataMachine]. Its values appear in GET /status.
type State string

// These are the states of [LogMachine]. They say how far the region's own log has been checked for a rollback.
const (
	StreamNotChecked State = "unchecked"   // The database has not been compared with the region's stream yet.
	Restored         State = "restored"    // The database itself shows that it was restored. It has not been compared with the stream yet.
	Verifying        State = "verifying"   // No rollback was detected, but not every peer has confirmed the log's head.
	Verified         State = "verified"    // No other copy of the database can have used the log's next sequence number.
	RolledBack       State = "rolled-back" // The database may lack entries of its own log, so a new epoch must begin.
)

// These are the states of [DataMachine]. All but Ready are reasons not to serve clients. If several hold, the first
// applies.
const (
	DatabaseClosed     State = "closed"         // The writer has not opened the database yet.
	WriterBlocked      State = "blocked"        // The writer has sent no heartbeat for 5 s.
	Leaving            State = "leaving"        // The region was removed from its own topology.yaml.
	InstallingSnapshot State = "installing"     // A peer's snapshot is being installed.
	DatabaseOutdated   State = "outdated"       // The database was rolled back, and the new epoch has not begun yet.
	ReplayingStream    State = "replaying"      // Entries that the database lost are being read from the region's stream.
	NeedsSnapshot      State = "needs-snapshot" // The logs that peers still retain are not enough to catch up.
	UnlistedByPeers    State = "unlisted"       // No reachable peer lists this region in its topology.yaml.
	MergeStalled       State = "stalled"        // Merges keep failing here, and healthy regions can take the clients.
	AwaitingPeers      State = "awaiting-peers" // The region waits for its peers to report their positions.
	CatchingUp         State = "catching-up"    // The region applies entries up to the positions that its peers reported.
	Ready              State = "ready"          // The region serves clients.
)

// Permission is a bit set of the operations that a recovery state allows the region to perform.
type Permission uint8

// These are the operations that recovery restricts.
const (
	MayShipLog      Permission = 1 << iota // Publish to the region's stream, or rebuild the stream.
	MayAppendToLog                         // Add an entry to the region's own log.
	MayServeClients                        // Accept requests of clients.
	MaySellStock                           // Sell from the region's escrow account, and ask peers for transfers to it.
	MayLeadHandles                         // Stand for election as a leader for handles (unique names).
)

// Permissions returns the operations that the region may perform in this state. An unknown state permits none.
//
// A region may serve clients before its log is verified: reads need no log, and the first write begins a new epoch. A
// region that is not ready may still append, so that it completes the writes that it has already accepted.
func (s State) Permissions() Permission {
	switch s {
	case Verified, Ready:
		return MayShipLog | MayAppendToLog | MayServeClients | MaySellStock | MayLeadHandles
	case Verifying:
		return MayShipLog | MayServeClients | MayLeadHandles
	case StreamNotChecked:
		return MayServeClients
	case DatabaseOutdated, NeedsSnapshot, UnlistedByPeers, MergeStalled, AwaitingPeers, CatchingUp:
		return MayShipLog | MayAppendToLog
	case ReplayingStream:
		return MayAppendToLog
	case RolledBack, WriterBlocked, Leaving, InstallingSnapshot:
		return MayShipLog
	}
	return 0 // The remaining states, Restored and DatabaseClosed, permit nothing.
}

// Permits reports whether s permits all operations in p.
func (s State) Permits(p Permission) bool { return s.Permissions()&p == p }

// StreamUnchecked reports whether a log in state s has yet to be compared with the region's stream.
func (s State) StreamUnchecked() bool { return s == StreamNotChecked || s == Restored }

// RollbackDetected reports whether s means that the database was rolled back, so that a new epoch must begin.
func (s State) RollbackDetected() bool { return s == RolledBack || s == Restored }

// Names returns the names of the operations in p. The result is never nil.
func (p Permission) Names() []string {
	names := []string{}
	for i, name := range []string{"ship", "append", "serve", "sell", "lead"} {
		if p&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
