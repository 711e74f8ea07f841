package position

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// heartbeatTimeout is how long the writer may send no heartbeat before its region is not eligible to lead handles. The
// writer sends one every second.
const heartbeatTimeout = 2500 * time.Millisecond

// CanCommit reports whether the writer is alive, and has a database that takes writes.
func (v View) CanCommit() bool {
	return v.local != nil && !v.local.DiskFull && v.writerError == "" && v.monotonicNow.Sub(v.lastWriterHeartbeat) < heartbeatTimeout
}

// CanResolveReservations reports whether this region can now coordinate a two-phase commit: its writer must be able to commit or
// abort the handle reservations of an atomic batch (I15).
func (v View) CanResolveReservations() bool {
	return v.CanCommit() && v.WhyLeaving() == "" && v.HasAllOwnHandleWrites()
}

// WhyLeaving returns the reason for refusing writes if the region is being decommissioned, and "" otherwise.
func (v View) WhyLeaving() string {
	if v.leavingSince.IsZero() {
		return ""
	}
	return "topology.yaml does not have this region any more"
}

// StoppedStoringEntries reports whether this region, which is being decommissioned, has stopped storing its peers' entries. From then
// on no new write relies on it for durability.
func (v View) StoppedStoringEntries() bool {
	return !v.stoppedStoringEntriesAt.IsZero()
}

// PeersWithoutFeature returns the peers whose last report shows that their build lacks a feature.
func (v View) PeersWithoutFeature(feature region.FeatureCheck) []string {
	return peerNames(v.peersWhere(func(p *peer) bool { return !p.lastSeen.IsZero() && !feature(&p.lastReport) }))
}

// PeersThatMayNotPack returns the peers that are not known to run a build that packs prefs. While there are any, this
// region keeps a database that their build can open.
func (v View) PeersThatMayNotPack() []string {
	return peerNames(v.peersWhere(func(p *peer) bool { return !p.lastReport.PacksPrefs }))
}

// upgradeHintIfPeerIsNewer returns advice to upgrade if the named peer may write entries that this build cannot read, and ""
// otherwise.
func (v View) upgradeHintIfPeerIsNewer(name string) string {
	if p := v.peer(name); p != nil && p.lastReport.Format > format.Newest {
		return fmt.Sprintf("; %s runs a newer build: if this goes on, start that build here too", name)
	}
	return ""
}

// AllPeersSupportFormat reports whether every peer can read entries of that version. Unlike WhyFormatUnavailable it is cheap
// enough for each commit.
func (v View) AllPeersSupportFormat(version format.Version) bool {
	inUse := v.local != nil && v.local.NewestAppliedFormat >= version
	return !slices.ContainsFunc(v.peers, func(p *peer) bool {
		if p.lastSeen.IsZero() {
			return p.mayLackFormat(version) && !inUse
		}
		return p.lastReport.Format < version
	})
}

// mayLackFormat reports whether a registered peer is not known to read version. A report from before this process
// started counts, unless the database has been rolled back.
func (p *peer) mayLackFormat(version format.Version) bool {
	return p.registeredForRetention && p.format < version
}

// WhyFormatUnavailable returns why the region must not write the given encoding version yet, or "" if it may. version
// must be format.Deletion or later. featureName appears in the message.
func (v View) WhyFormatUnavailable(version format.Version, featureName string) string {
	switch older := v.PeersWithoutFeature(region.ReadsFormat(version)); {
	case len(older) > 0:
		return fmt.Sprintf("an older build, which lacks %s, runs in %s", featureName, strings.Join(older, " and "))
	case v.local != nil && v.local.NewestAppliedFormat >= version:
		return ""
	}
	if unreported := peerNames(v.peersWhere(func(p *peer) bool { return p.mayLackFormat(version) })); len(unreported) > 0 {
		return fmt.Sprintf("the first %s wait for %s, which may run an older build", featureName, strings.Join(unreported, " and "))
	}
	return ""
}

// WhyUnwritable returns why the region must not write records of the given class (data type) now, or "" if it may.
func (v View) WhyUnwritable(class region.Class) string {
	if class.MinFormat() == format.Initial { // Every build supports the data types of the initial format.
		return ""
	}
	older := v.PeersWithoutFeature(region.ReadsFormat(class.MinFormat()))
	switch {
	case len(older) > 0:
		return fmt.Sprintf("an older build, which lacks the class %s, runs in %s", class, strings.Join(older, " and "))
	case class != region.Text || len(v.peers) == 0 || v.initialSync.catchUpWithReadyPeer.done:
		return ""
	case len(v.initialSync.catchUpWithReadyPeer.targetsByPeer) == 0:
		return "no other region has been reachable since this one started"
	}
	return "the writes that other regions had when this one started are still being applied"
}
