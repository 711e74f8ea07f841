package region

import (
	"log/slog"

	"github.com/pangea-db/pangea/crdt"
)

// All processes use the same slog attributes, so that one write can be followed through all regions. "region" is the
// process's own region, and "peer" is the other region involved. "origin" and "epoch" identify a replication log, and
// "seq" an entry in that log.

// OriginAttr returns the slog attributes that identify a log: origin=us epoch=1.
func OriginAttr(o crdt.Origin) slog.Attr {
	return slog.Group("", slog.String("origin", o.Region), slog.Uint64("epoch", uint64(o.Epoch)))
}

// EntryAttr returns the slog attributes that identify an entry: origin=us epoch=1 seq=7. The result is empty if o is
// zero.
func EntryAttr(o crdt.Origin, seq uint64) slog.Attr {
	if o == (crdt.Origin{}) {
		return slog.Attr{}
	}
	return slog.Group("", OriginAttr(o), slog.Uint64("seq", seq))
}

// The stages of an entry's replication, for trace.LogEntryStage.
const (
	EntryCommitted = "committed" // committed in the region that wrote it (I1)
	EntryShipped   = "shipped"   // published to the writing region's stream
	EntryReceived  = "received"  // received by a peer, from a stream or from GET /log
	EntryMerged    = "merged"    // applied to the peer's state, and thus visible there
)

// DecommissionedMessage is logged by a removed region once all other regions have stored its whole log.
const DecommissionedMessage = "the others have the whole log of this region"
