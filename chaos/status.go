package chaos

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// Status is a snapshot of the state of all regions and links.
type Status struct {
	Regions    []RegionStatus `json:"regions"`
	Witness    ProcessState   `json:"witness,omitempty"` // the process that breaks ties in leader elections; empty if there is none
	Links      []LinkStatus   `json:"links"`
	LinksError string         `json:"links_error,omitempty"` // the error from querying toxiproxy; Links is then empty
}

// ProcessState is the state of a process.
type ProcessState string

const (
	Up                ProcessState = "up"
	Paused            ProcessState = "paused"  // suspended by SIGSTOP
	CommitsStalled    ProcessState = "stalled" // a database whose commits hang
	Dead              ProcessState = "dead"
	ExternallyManaged ProcessState = "external" // a database that is not part of the stack
)

// LinkStatus describes the NATS and HTTP links that carry data from region From to region To. Region To dials them.
type LinkStatus struct {
	From               string        `json:"from"`
	To                 string        `json:"to"`
	State              string        `json:"state"` // such as "healthy", or "nats healthy, http refused" if the two links differ
	RTT                time.Duration `json:"rtt_ns"`
	Jitter             time.Duration `json:"jitter_ns"`
	BandwidthLimitKBps int64         `json:"limit_kb_per_s,omitempty"` // bandwidth limit per connection in KB/s; 0 means unlimited

	NATS links.LinkState `json:"-"`
	HTTP links.LinkState `json:"-"`
}

// Status queries every region and toxiproxy. Failures to reach them are recorded in the result.
func (w *World) Status(ctx context.Context) Status {
	s := Status{Regions: make([]RegionStatus, len(w.Topology.Regions))}
	var asking sync.WaitGroup
	for i, r := range w.Topology.Regions {
		asking.Go(func() { s.Regions[i] = w.inspectRegion(ctx, r) })
	}
	if slices.Contains(w.Processes.ProcessNames(), region.Witness) {
		s.Witness = w.processState(region.Witness)
	}
	states, err := w.Network.Status(ctx)
	if err != nil {
		s.LinksError = err.Error()
	}
	s.Links = mergeLinksByDirection(states)
	asking.Wait()
	computeReplicationBacklogs(s.Regions)
	return s
}

// inspectRegion returns the status of r. The process states are filled in even if the region does not respond.
func (w *World) inspectRegion(ctx context.Context, r topology.Region) RegionStatus {
	s := RegionStatus{Name: r.Name, StatusError: "paused: resume it with start"}
	process := w.processState(regionProcessName(r.Name))
	if process != Paused {
		s = w.fetchRegionStatus(ctx, r)
	}
	s.Process, s.Postgres, s.Router = process, w.processState("postgres-"+r.Name), w.processState("router-"+r.Name)
	if r.HasExternalDatabase() {
		s.Postgres = ExternallyManaged
	}
	if m, err := w.localProcesses(); err == nil && s.Postgres == Up && m.CommitsStalled(r.Name) {
		s.Postgres = CommitsStalled
	}
	s.HasNoDatabase = s.StatusError != "" && !w.Processes.HasData(r.Name)
	return s
}

func (w *World) processState(processName string) ProcessState {
	switch {
	case !w.Processes.Alive(processName):
		return Dead
	case w.Processes.Paused(processName):
		return Paused
	}
	return Up
}

// computeReplicationBacklogs computes how many entries of each log each region is behind the most advanced region.
func computeReplicationBacklogs(regions []RegionStatus) {
	heads := crdt.Vector{}
	for _, r := range regions {
		heads.Join(r.appliedVector)
	}
	for i := range regions {
		regions[i].MissingEntries = crdt.Vector{}
		for o, seq := range heads {
			if have := regions[i].appliedVector[o]; have < seq {
				regions[i].MissingEntries[o] = seq - have
			}
		}
	}
}

// mergeLinksByDirection combines the NATS link and the HTTP link from one region to another into one LinkStatus. Links of
// the witness (the tie-breaking voter) have only NATS.
func mergeLinksByDirection(states []links.LinkState) []LinkStatus {
	all := []LinkStatus{} // not nil, so that an empty list is encoded as [] in JSON
	for _, nats := range states {
		if nats.Protocol != topology.NATS {
			continue
		}
		l := LinkStatus{From: nats.Target, To: nats.Dialer, State: string(nats.Health), RTT: nats.RTT, Jitter: nats.Jitter, BandwidthLimitKBps: nats.DownstreamLimitKBps, NATS: nats}
		for _, http := range states {
			if http.Protocol != topology.HTTP || http.Dialer != nats.Dialer || http.Target != nats.Target {
				continue
			}
			l.HTTP, l.BandwidthLimitKBps = http, max(nats.DownstreamLimitKBps, http.DownstreamLimitKBps)
			if nats.Health != http.Health {
				l.State = fmt.Sprintf("nats %s, http %s", nats.Health, http.Health)
			}
		}
		all = append(all, l)
	}
	slices.SortFunc(all, func(a, b LinkStatus) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	return all
}
