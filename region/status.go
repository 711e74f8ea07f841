package region

import "time"

// Status is the response of GET /status: an overview of a region for operators and for `pangea verify`.
type Status struct {
	Region         string         `json:"region"`
	Version        string         `json:"version,omitempty"` // the release that the region runs; absent before 0.4.0
	Epoch          uint32         `json:"epoch"`
	Ready          bool           `json:"ready"`
	NotReadyReason string         `json:"reason,omitempty"` // why the region is not ready
	Isolated       bool           `json:"isolated"`         // the region serves clients although it has received no status report from any peer (I13)
	StartedAt      time.Time      `json:"since"`            // when the process started
	Instance       string         `json:"instance"`         // the ID of the process, as in Report.Instance
	Clock          Clock          `json:"clock"`
	Vector         string         `json:"version_vector"` // the version vector of the applied entries
	StoredVector   string         `json:"stored"`         // the version vector of the entries in the database, applied or not
	Head           HeadStatus     `json:"head"`
	Recovery       RecoveryStatus `json:"recovery,omitzero"` // absent in the responses of older builds

	Peers          []PeerStatus         `json:"peers"`
	Links          []LinkStatus         `json:"links"`      // this region's connections to its peers' streams
	BlockedOn      map[string]string    `json:"blocked_on"` // for each log, the dependency for which its next entry waits (I6)
	Lag            map[string]LagStatus `json:"lag"`        // for each log, how far this region is behind its known head
	Handles        HandleStatus         `json:"handles"`
	DisabledGuards []string             `json:"guards_off,omitempty"` // the safety checks that topology.yaml disables for experiments
	StorageUsage   []StorageUsage       `json:"space"`
	Work           []WorkStatus         `json:"writer,omitempty"`
	GC             []JobStatus          `json:"gc,omitempty"`
	Indexes        []IndexStatus        `json:"indexes,omitempty"`
	Bootstrap      *BootstrapStatus     `json:"seed,omitempty"` // nil if no snapshot was needed since the start
	Problems       []Problem            `json:"problems,omitempty"`
	Warnings       []Problem            `json:"warnings,omitempty"` // conditions that may be intended, and do not fail `pangea status --wait`
	Loops          []LoopStatus         `json:"loops,omitempty"`
}

// LoopStatus is the progress of one background loop.
type LoopStatus struct {
	Name                   string  `json:"name"`
	Stuck                  bool    `json:"stuck"`
	SecondsWithoutProgress float64 `json:"no_progress_seconds"` // for how long the current step has run, or all steps have failed
	Error                  string  `json:"error,omitempty"`     // the error of the last step
}

// Problem is a condition of a region or router that lasts until an operator acts. `pangea status` prints it, and fails.
type Problem struct {
	Kind   string `json:"kind"`   // a fixed word for programs, such as "clock"
	Detail string `json:"detail"` // what is wrong
	Remedy string `json:"remedy"` // what the operator should do
}

// Clock describes the clock from which the region takes its stamps.
type Clock struct {
	Mode                 string  `json:"mode"`         // "hlc" (hybrid logical clock) or "wall"
	SkewSeconds          float64 `json:"skew_seconds"` // the artificial skew that an experiment has injected
	SecondsAheadOfMedian float64 `json:"lead_seconds"` // how far this clock is ahead of the median of all regions' clocks
}

// HeadStatus identifies the last entry of the region's own log.
type HeadStatus struct {
	Seq      uint64 `json:"seq"`
	Ordinal  uint64 `json:"ordinal"`
	Checksum string `json:"checksum"`
}

// PeerStatus is the state of a peer according to its latest report.
type PeerStatus struct {
	Region                 string  `json:"region"`
	RegisteredForRetention bool    `json:"registered"` // log entries are retained until this peer has applied them (I4)
	Reachable              bool    `json:"reachable"`
	Ready                  bool    `json:"ready"`
	SecondsSinceLastReport float64 `json:"last_report_seconds"` // the age of the latest report; -1 if the peer never reported
	StoredSeq              uint64  `json:"stored"`              // the last entry of this region's log that the peer has stored
	AppliedSeq             uint64  `json:"applied"`
	RetainedLogBytes       int64   `json:"held_bytes"` // the estimated size of the log entries retained for this peer
}

// LinkStatus is this region's connection to a peer's stream.
type LinkStatus struct {
	Region string `json:"region"`
	Up     bool   `json:"up"`
}

// LagStatus is the JSON form of a Lag.
type LagStatus struct {
	Entries           uint64  `json:"entries"`
	Writes            uint64  `json:"writes"`
	Seconds           float64 `json:"seconds"`
	SecondsToCatchUp  float64 `json:"seconds_left"`     // the estimated time to catch up; -1 if unknown or if the lag is not shrinking
	OriginUnreachable bool    `json:"silent,omitempty"` // the log's region is unreachable, and Seconds is the time since the last contact
	RelayPeer         string  `json:"via,omitempty"`    // a peer that can reach the log's region while this region cannot
}

// HandleStatus reports which shards of handles (unique names) this region owns (I10), and how durable an acknowledged
// claim is.
type HandleStatus struct {
	Shards          int    `json:"shards"`           // the total number of shards across all regions
	OwnedShards     string `json:"owned"`            // the shards that this region owns, as ranges such as "0-21"
	Durability      string `json:"durability"`       // "peer" if name claims are replicated before they are acknowledged, or "local" if they are not
	AcceptsClaims   bool   `json:"decides"`          // if false, requests to claim a handle (unique name) are rejected with 503
	RejectionReason string `json:"reason,omitempty"` // why requests to claim a handle (unique name) are rejected
}

// StorageUsage reports the size of one kind of growing data, such as the logs. It includes the size limit, any peer
// that delays cleanup, and when the limit will be reached. It is measured every ten seconds.
type StorageUsage struct {
	Name             string `json:"name"`
	Size             int64  `json:"size"`
	Unit             string `json:"unit"`       // the unit of Size and Limit: "bytes" or "rows"
	Limit            int64  `json:"limit"`      // 0 if the store has no size limit
	LimitDescription string `json:"bounded_by"` // a human-readable description of what limits the store
	CleanupBlockedBy string `json:"blocked_by"` // the lagging peer that prevents old data from being deleted; empty if none

	GrowthPerSecond  float64 `json:"growth_per_second"` // the average over the last five minutes; negative if the store shrinks
	SecondsUntilFull float64 `json:"runs_out_seconds"`  // the time until Limit is reached at this growth rate; -1 if never
}

// WorkStatus is the load that one kind of work has put on the writer in the last second.
type WorkStatus struct {
	Kind         string  `json:"kind"`
	Share        float64 `json:"share"`         // the part of the writer's time, from 0 to 1
	QueueSeconds float64 `json:"queue_seconds"` // the mean wait for a first transaction, including the prefetch
	Backlog      int     `json:"backlog"`       // the estimated writes or rows that remain, without garbage that cannot be collected yet
}

// JobStatus is the state of a garbage collection job after its latest step.
type JobStatus struct {
	Name              string  `json:"name"`
	Backlog           int     `json:"backlog"`             // the items that remain; large numbers are estimates
	BacklogAgeSeconds float64 `json:"oldest_seconds"`      // how long the oldest backlog item has been garbage; 0 without a backlog
	WaitsFor          string  `json:"waits_for,omitempty"` // a human-readable description of what blocks the job
}

// RecoveryStatus is the state of a region's recovery. Package recovery defines the values.
type RecoveryStatus struct {
	LogState         string   `json:"log"`
	DataState        string   `json:"data"`
	PermittedActions []string `json:"permits"`
}

// IndexStatus is the state of a secondary index in one region.
type IndexStatus struct {
	Name      string   `json:"name"`
	Class     string   `json:"class"`
	Prefix    string   `json:"prefix"`
	Suffix    string   `json:"suffix,omitzero"`
	By        []string `json:"by"`
	Pointers  bool     `json:"pointers,omitzero"` // whether By lists JSON Pointers
	State     string   `json:"state"`
	Percent   int      `json:"percent"`             // the progress of the build
	Rows      int      `json:"rows,omitzero"`       // the rows that a running build has scanned
	TotalRows int      `json:"total_rows,omitzero"` // the rows that it has to scan, once they are counted
	Skipped   int      `json:"skipped,omitzero"`    // the records that the build left out for a missing field or another type
}

// These are the values of IndexStatus.State.
const IndexBuilding, IndexReady, IndexDropping = "building", "ready", "dropping"
