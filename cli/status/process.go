package status

import (
	"github.com/pangea-db/pangea/region"
)

// Process is the status of one process of a world.
type Process struct {
	Name        string `json:"name"`
	Address     string `json:"address"`       // the first address that the process listens on
	Pid         int    `json:"pid,omitempty"` // zero unless the process is alive
	State       State  `json:"state"`
	StateReason string `json:"reason,omitempty"` // why the process is not ready or is degraded; for a router, also a failover to another region
	LogLocation string `json:"log"`              // path of the log file or, for a remote process, the command that prints its log

	Problems []region.Problem     `json:"problems,omitempty"`
	Warnings []region.Problem     `json:"warnings,omitempty"` // they do not affect State
	Indexes  []region.IndexStatus `json:"indexes,omitempty"`
	Packing  *region.JobStatus    `json:"packing,omitempty"` // set while a region packs its prefs, or waits to do so
	Drained  []string             `json:"drained,omitempty"` // the regions that a router avoids because of `pangea drain`
}

// State summarizes whether a process serves.
type State string

const (
	Ready    State = "ready"
	NotReady State = "not ready"
	Paused   State = "paused"
	Died     State = "died" // the process exited without being stopped
	Down     State = "down"
	Degraded State = "degraded" // the process is ready, but has problems
)
