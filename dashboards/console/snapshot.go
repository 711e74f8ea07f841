package console

import (
	"time"

	"github.com/pangea-db/pangea/region"
)

// ClusterInfo is the static description of the deployment, from which the page builds its layout.
type ClusterInfo struct {
	Title                string            `json:"title"`   // the name of this console in the page heading
	Regions              []string          `json:"regions"` // the region names, in the order of the topology
	RegionPairs          []RegionPair      `json:"pairs"`
	CanInjectFaults      bool              `json:"faults"`        // the page can inject faults
	CanGenerateLoad      bool              `json:"load"`          // the page can start load
	ViewerRole           string            `json:"role"`          // the access role of the logged-in user
	RelayAfterSeconds    float64           `json:"relay_seconds"` // seconds without contact after which a third region relays writes; 0 if relaying is off
	RegionByPinnedPrefix map[string]string `json:"pins"`          // the region to which each key prefix is pinned
}

// RegionPair is two regions and the round-trip time between them, as configured in the topology.
type RegionPair struct {
	RegionA string  `json:"a"`
	RegionB string  `json:"b"`
	RTT     float64 `json:"rtt_seconds"`
}

// Snapshot is the observed state of all regions, routers and links at one moment.
type Snapshot struct {
	At          time.Time           `json:"at"`
	Regions     []Region            `json:"regions"`
	Links       []Link              `json:"links"`
	LinksError  string              `json:"links_error,omitempty"` // why the state of the links is unknown
	Routers     []Router            `json:"routers"`
	Convergence Convergence         `json:"agreement"`
	Conflicts   []Conflict          `json:"conflicts"` // the conflicts found since the previous snapshot, newest first
	Events      []Event             `json:"events"`    // the changes since the previous snapshot
	Load        LoadGeneratorStatus `json:"load"`
}

// Region is the state that one region reports about itself.
type Region struct {
	Name               string                `json:"name"`
	Error              string                `json:"error,omitempty"` // why the region's status could not be read; the following fields are then empty
	Ready              bool                  `json:"ready"`
	NotReadyReason     string                `json:"reason,omitempty"`  // why the region is not ready
	Recovery           region.RecoveryStatus `json:"recovery,omitzero"` // the progress of the region's recovery; older builds do not report it
	Isolated           bool                  `json:"isolated"`
	VersionVector      string                `json:"version_vector"`
	BlockedOn          map[string]string     `json:"blocked_on,omitempty"`
	Problems           []region.Problem      `json:"problems,omitempty"`
	Indexes            []region.IndexStatus  `json:"indexes,omitempty"`
	Peers              []PeerStatus          `json:"peers"`
	Reads              TrafficStats          `json:"reads"`
	Writes             TrafficStats          `json:"writes"`
	FailuresPerSecond  *float64              `json:"failed_per_second"`    // the rate of 5xx responses
	ConflictsPerSecond *float64              `json:"conflicts_per_second"` // the rate of the region's own writes that lost a conflict
	Work               []region.WorkStatus   `json:"writer,omitempty"`     // the writer's load by kind of work; older builds do not report it
	CacheHitRate       *float64              `json:"cache_hit_rate"`       // from 0 to 1, over Config.MetricsWindow; nil without lookups
	DataIsCold         bool                  `json:"data_cold"`            // the database's reads wait for the disk
}

// PeerStatus is one region's view of another region.
type PeerStatus struct {
	Region           string `json:"region"`
	Reachable        bool   `json:"reachable"`
	UnappliedEntries uint64 `json:"entries"` // the entries of the reporting region's log that the peer has not applied
	RetainedLogBytes int64  `json:"held_bytes"`
}

// TrafficStats is the rate and latency of a region's requests over Config.MetricsWindow. The quantiles are nil if there were no
// requests, and all fields are nil while the region's metrics are unavailable.
type TrafficStats struct {
	Rate *float64 `json:"per_second"`
	P50  *float64 `json:"p50_seconds"`
	P99  *float64 `json:"p99_seconds"`
}

// Link is the state of replication from the region From to the region To.
type Link struct {
	From              string   `json:"from"`
	To                string   `json:"to"`
	State             string   `json:"state"`          // toxiproxy's state of the link, "unknown", or LinkRegionDown
	RTT               *float64 `json:"rtt_seconds"`    // null while toxiproxy's state of the link is unknown
	Jitter            *float64 `json:"jitter_seconds"` // null while toxiproxy's state of the link is unknown
	StreamConnected   bool     `json:"up"`             // the receiving region is connected to the sender's stream
	UnappliedEntries  uint64   `json:"entries"`        // the number of the sender's log entries that the receiver has not applied
	UnappliedWrites   uint64   `json:"writes"`         // the estimated number of the sender's writes that the receiver has not applied
	LagSeconds        *float64 `json:"lag_seconds"`    // the age of the oldest unapplied entry; null if the receiver is unreachable
	SourceUnreachable bool     `json:"silent"`         // the sending region is unreachable, even by relay; LagSeconds is then the time since the last contact
	ViaRegion         string   `json:"via,omitempty"`  // a region that can relay the sender's writes while the direct link is down
	Relayed           bool     `json:"relayed"`        // the receiver fetches the sender's log entries through ViaRegion
}

// LinkRegionDown is the State of a link from or to a region that does not respond.
const LinkRegionDown = "down"

// Router is the state of one router, including the region to which it sends clients.
type Router struct {
	Region        string `json:"region"`
	Error         string `json:"error,omitempty"`
	CurrentRegion string `json:"current"`
}

// Conflict describes a write that lost to a concurrent write. Region is the region that made the lost write.
type Conflict struct {
	ID     string       `json:"id"`
	Region string       `json:"region"`
	At     time.Time    `json:"at"`
	Class  string       `json:"class"`
	Key    string       `json:"key"`
	Field  string       `json:"field,omitempty"`
	Reason string       `json:"reason"`
	Loser  ConflictSide `json:"lost"`
	Winner ConflictSide `json:"won"`
	Fields []FieldDiff  `json:"fields,omitempty"` // the fields that differ, if both values are JSON objects
}

// FieldDiff is a JSON field in which the two values of a conflict differ. The values are JSON, truncated for display,
// and are empty if the field is missing.
type FieldDiff struct {
	Name         string `json:"name"`
	LosingValue  string `json:"lost"`
	WinningValue string `json:"won"`
}

// ConflictSide is one of the two writes of a conflict.
type ConflictSide struct {
	Origin string `json:"origin"`
	Value  string `json:"value"` // the written value as JSON, truncated for display
}

// Event is a change of state between two snapshots, such as a cut link.
type Event struct {
	At   time.Time `json:"at"`
	Kind string    `json:"kind"` // one of the Event constants, such as EventLinkCut
	Text string    `json:"text"`
}
