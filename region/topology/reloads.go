package topology

import (
	"log/slog"
	"sync/atomic"

	"github.com/pangea-db/pangea/region"
)

// ReloadFeed delivers each new content of topology.yaml to a process, and records whether the last one was refused.
// The methods accept a nil receiver.
type ReloadFeed struct {
	Topologies        chan *Topology
	LastReloadRefused atomic.Bool
}

// RecordRefusal logs and records that a reloaded topology.yaml was rejected because of err.
func (r *ReloadFeed) RecordRefusal(log *slog.Logger, err error) {
	if r != nil {
		r.LastReloadRefused.Store(true)
	}
	log.Error("the changed topology.yaml is not applied: correct it, and reload it", "err", err)
}

// Problems returns a problem for operators if the last reload of topology.yaml was rejected. It omits the error, which
// may quote a line with a password.
func (r *ReloadFeed) Problems() []region.Problem {
	if r == nil || !r.LastReloadRefused.Load() {
		return nil
	}
	return []region.Problem{{
		Kind: "reload", Detail: "the last reload has refused topology.yaml, and the next start may fail",
		Remedy: "Find the error in the log of the process, correct the file, and reload it.",
	}}
}
