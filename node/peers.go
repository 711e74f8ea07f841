package node

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/topology"
)

// updatePeerLogRetention stops retaining log entries for peers that exceed a retention limit. It resumes retention for
// peers that can still catch up from the log.
func (k *monitor) updatePeerLogRetention(m *storageMeasurement) {
	for _, p := range m.peers {
		registered, why := m.shouldRetainLogsFor(k.node.cfg.Topology.Retention, p)
		if registered == p.Registered {
			continue
		}
		k.node.tracker.SetPeerRegistered(p.Region, registered)
		if registered {
			k.node.cfg.Logger.Info("peer registered again", "peer", p.Region)
		} else {
			k.node.cfg.Logger.Error("peer de-registered; logs are no longer kept for it, and it must install a snapshot", "peer", p.Region, "why", why)
		}
	}
}

// shouldRetainLogsFor reports whether to retain log entries for peer p, and describes any exceeded limit. Once stopped,
// retention resumes only below half of the byte limit. Without that margin it would flap, because deleting the entries
// shrinks the peer's backlog.
func (m *storageMeasurement) shouldRetainLogsFor(limits topology.Retention, p position.PeerState) (registered bool, why string) {
	held := m.retainedBytesByPeer[p.Region]
	switch {
	case timeSinceReport(p) > limits.MaxPeerAbsence:
		return false, fmt.Sprintf("it was away for %s", timeSinceReport(p).Round(time.Second))
	case held > limits.MaxBytesPerPeer:
		return false, fmt.Sprintf("%s of the logs were kept for it", humanize.IBytes(uint64(held)))
	case p.Registered:
		return true, ""
	}
	readsOn := p.Stored[m.ownLog]+1 >= m.firstRetained[m.ownLog] // this region's log still has the next entry that the peer needs
	return p.HasReported && p.Reachable && held <= limits.MaxBytesPerPeer/2 && readsOn, ""
}

// timeSinceReport returns the time since p's last report, but at most the time since this process started.
func timeSinceReport(p position.PeerState) time.Duration {
	return min(time.Since(p.LastReportAt), p.SinceReport)
}

// retainedBytes estimates the bytes of stored log entries that a peer has yet to apply, given the peer's applied
// vector. It assumes that all entries of a log have the same size.
func (m *storageMeasurement) retainedBytes(applied crdt.Vector) (bytes int64) {
	for log, total := range m.logBytes {
		first, last := m.firstRetained[log], m.stored[log]
		missing := last - min(last, max(applied[log], first-1))
		if missing > 0 {
			bytes += int64(float64(total) * float64(missing) / float64(last-first+1))
		}
	}
	return bytes
}
