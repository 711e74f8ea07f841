package recovery

import (
	"cmp"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Timeout is how long a recovering region waits for a peer's report before it continues without that peer.
const Timeout = 5 * time.Second

// snapshotBackoff is how long a region that could not get a snapshot lets other regions install theirs first.
const snapshotBackoff = 30 * time.Second

// Data is the recovery state machine that keeps a region from serving stale data (I13). Its first event must be
// BecameStale.
//
// A stale region begins a round: it waits for a current report from each registered peer, fixes their positions as its
// target, and applies entries up to the target. It then stays ready however far it lags, because a region must serve
// during a partition.
type Data struct {
	// These fields are the result of the last CheckReadiness event. The reason is "" if and only if State is Ready.
	State  State
	Reason string
	// AllowStale lets the region serve without catching up with its peers first, for experiments. The region still does
	// not serve a database that was rolled back.
	AllowStale bool

	// Round numbers the region's requests for status reports. Peers repeat the number in their reports, which
	// distinguishes fresh reports from those queued while this process was paused. A timestamp could not do that,
	// because the clock may be set back.
	Round      uint64
	RoundBegan time.Time

	// Gap describes the missing entries for which the region needs a snapshot. GapSince is when the gap was found.
	// After a failed attempt, GapSince is set to a future time, until which other regions may install their snapshots
	// first.
	Gap      Gap
	GapSince time.Time
	Replay   Replay

	staleReason string
	target      crdt.Vector // positions to apply before serving; set once from the peers' reports, so that new writes cannot move it
	caughtUp    bool        // whether the region has caught up with its peers since it last became stale
	donor       string      // the peer whose snapshot is being installed, or ""
}

// Step returns the next state of the machine for the given input.
func (d Data) Step(in DataInput) Data {
	switch in.Event {
	case CheckReadiness:
		d.State, d.Reason = d.checkReadiness(in)
	case CheckSnapshot:
		d.updateGap(in)
	case BecameStale:
		d.beginRound(in.Now, in.Reason)
	case PeerRemoved: // Ask for fresh status reports: peers may have stored more of the removed region's entries since.
		d.Round++
	case InstallBegun:
		d.donor = in.Donor
	case InstallFailed:
		d.donor = ""
		d.beginRound(in.Now, "installing a snapshot has failed")
	case Installed:
		d.donor, d.Gap, d.GapSince = "", Gap{}, time.Time{}
		d.beginRound(in.Now, "installed a snapshot")
	case InstallPostponed:
		d.GapSince = in.Now.Add(snapshotBackoff)
	case Replayed:
		d.Replay = in.Replay
	}
	return d
}

func (d *Data) beginRound(now time.Time, reason string) {
	d.Round, d.RoundBegan, d.staleReason, d.target, d.caughtUp = d.Round+1, now, reason, nil, false
}

// checkReadiness returns Ready, or else the highest-priority state that keeps the region from serving, with an
// explanation.
func (d *Data) checkReadiness(in DataInput) (State, string) {
	switch {
	case in.Closed != "":
		return Closed, in.Closed
	case in.Blocked != "":
		return Blocked, in.Blocked
	case in.Leaving != "":
		return Leaving, in.Leaving
	case d.donor != "":
		return Installing, "installing the snapshot of " + d.donor
	case !in.Log.Permits(Serve) || in.Outdated != "":
		return Outdated, cmp.Or(in.Outdated, "the database is not the newest copy") + "; its log will continue under a new epoch"
	case in.Suspicion == region.SuspectRollback && d.Replay.Before != in.Origin:
		return Replaying, "the region is replaying entries from its own stream that its database lacks"
	}
	d.updateGap(in)
	switch {
	case d.Gap.Reason != "" && !d.ServesDespiteGap(in.Empty):
		return NeedsSnapshot, "the region needs a peer's snapshot: " + d.Gap.Reason
	case in.Unlisted != "":
		return Unlisted, in.Unlisted
	case in.Stalled != "":
		return Stalled, in.Stalled
	case d.caughtUp || d.AllowStale:
		return Ready, ""
	}
	return d.catchUp(in)
}

// catchUp returns how far a stale region has caught up. The region first waits for its peers' status reports, then
// applies entries up to the reported positions, and is then ready.
func (d *Data) catchUp(in DataInput) (State, string) {
	if d.target == nil {
		if d.AwaitsPeers(in.Unacknowledged, in.Now) {
			return AwaitingPeers, d.staleReason + ": waiting for a report from " + strings.Join(in.Unacknowledged, ", ")
		}
		d.target = in.Target()
	}
	if backlog := in.Backlog(d.target); backlog != "" {
		return CatchingUp, "catching up: " + backlog
	}
	d.caughtUp = true
	return Ready, ""
}

// updateGap records whether the region needs a snapshot. A region that has lost its database keeps that need while a
// registered peer is missing, because that peer may have the only copy of the region's writes.
func (d *Data) updateGap(in DataInput) {
	if in.Closed != "" || d.AwaitsPeers(in.Unacknowledged, in.Now) {
		return
	}
	if in.Empty && in.PeerMissing {
		in.Gap.Reason = cmp.Or(in.Gap.Reason, d.Gap.Reason)
		if in.Suspicion == region.SuspectRollback {
			in.Gap.Reason = cmp.Or(in.Gap.Reason, "this database is empty, and the region had written before")
		}
	}
	if d.Gap.Reason == "" {
		d.GapSince = in.Now
	}
	d.Gap = in.Gap
}

// AwaitsPeers reports whether the region should keep waiting for fresh status reports. unacknowledged lists the peers
// that have not sent one. The wait ends after a timeout.
func (d Data) AwaitsPeers(unacknowledged []string, now time.Time) bool {
	return len(unacknowledged) > 0 && now.Sub(d.RoundBegan) < Timeout
}

// ServesDespiteGap reports whether the region continues to serve while it needs a snapshot. It does if it was serving
// before and its database is not empty, because the missing entries are then no worse than a partition.
func (d Data) ServesDespiteGap(empty bool) bool { return (d.caughtUp || d.AllowStale) && !empty }

// ReplayPending reports whether entries lost in a database rollback may still have to be recovered from the region's
// stream. current is the region's current log.
func (d Data) ReplayPending(current crdt.Origin, suspicion region.RollbackSuspicion) bool {
	return suspicion == region.SuspectRollback && d.Replay != Replay{current, true}
}
