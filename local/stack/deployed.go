package stack

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

const (
	// farWithin bounds the questions to a part on another continent, with their look-ups and handshakes.
	farWithin = 8 * time.Second
	// maxLag is that of the alert PangeaBehind, in seconds.
	maxLag = 10
	// maxGarbageAge is that of the alert PangeaGarbageStays, in seconds.
	maxGarbageAge = 3600
)

// Deployed reports whether the parts run on the machines that topology.yaml names: Up has started no region in this folder.
func (s *Stack) Deployed() bool {
	return s.topo.Spread() && !slices.ContainsFunc(s.topo.Names(), func(name string) bool {
		_, err := os.Stat(s.LogFile("region-" + name))
		return err == nil
	})
}

// DatabaseIsAway reports whether a region has its database on loopback, and is on another machine. That address would lead
// to another database here.
func (s *Stack) DatabaseIsAway(name string) bool {
	r, _ := s.topo.Region(name)
	if u, err := url.Parse(r.DSN()); r.External() && (err != nil || !loopback.Host(u.Host)) {
		return false
	}
	host, _, _ := net.SplitHostPort(r.HTTP)
	own, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	return err != nil || own.Close() != nil
}

// deployedStatus asks the witness, the regions and the routers at their addresses.
func (s *Stack) deployedStatus(ctx context.Context) []PartStatus {
	ctx, cancel := context.WithTimeout(ctx, farWithin)
	defer cancel()
	via, parts := trust.Direct(s.topo), s.farParts()
	all := make([]PartStatus, len(parts))
	var asking sync.WaitGroup
	for i, p := range parts {
		asking.Go(func() {
			state, reason, err := p.ask(ctx, via, "http://"+p.address)
			if err != nil {
				state, reason = failure(err)
			}
			all[i] = PartStatus{Name: p.name, Address: p.address, State: state, Reason: reason, Log: "journalctl -u " + p.unit}
		})
	}
	asking.Wait()
	return all
}

// farPart is a part that systemd runs on some machine.
type farPart struct {
	name, unit, address string
	ask                 func(ctx context.Context, via *http.Client, base string) (State, string, error)
}

func (s *Stack) farParts() (parts []farPart) {
	if w := s.topo.Witness; w != nil {
		parts = append(parts, farPart{region.Witness, "pangea-witness", w.HTTP, askReady})
	}
	for _, r := range s.topo.Regions {
		parts = append(parts, farPart{"region-" + r.Name, "pangea-region@" + r.Name, r.HTTP, askRegion})
	}
	for _, r := range s.topo.Regions {
		if !loopback.Host(r.Router) { // only its own machine reaches that one
			parts = append(parts, farPart{"router-" + r.Name, "pangea-router@" + r.Name, r.Router, askRouter(r)})
		}
	}
	return parts
}

// failure tells a part that does not answer from one that refuses.
func failure(err error) (State, string) {
	if problem, ok := errors.AsType[*request.Problem](err); ok {
		return StateNotReady, problem.Detail
	}
	if transport, ok := errors.AsType[*url.Error](err); ok {
		err = transport.Err
	}
	return StateDown, err.Error()
}

func askReady(ctx context.Context, via *http.Client, base string) (State, string, error) {
	r := request.Request{Method: http.MethodGet, Path: "/readyz"}
	resp, body, err := r.Send(ctx, via, base)
	if err == nil && resp.StatusCode != http.StatusOK {
		_, err = r.Parse(max(resp.StatusCode, http.StatusBadRequest), body)
	}
	return StateReady, "", err
}

func askRegion(ctx context.Context, via *http.Client, base string) (State, string, error) {
	var status region.Status
	if err := request.Page(ctx, via, base, "/status", &status); err != nil || !status.Ready {
		return StateNotReady, status.Reason, err
	}
	if lacks := lacking(status); len(lacks) > 0 {
		return StateDegraded, strings.Join(lacks, "; "), nil
	}
	return StateReady, "", nil
}

// lacking says what is wrong with a region that serves.
func lacking(status region.Status) (lacks []string) {
	for _, p := range status.Peers {
		switch {
		case !p.Reachable:
			lacks = append(lacks, "does not hear "+p.Region)
		case !p.Registered:
			lacks = append(lacks, "keeps no logs for "+p.Region)
		case !p.Ready:
			lacks = append(lacks, p.Region+" is not ready")
		}
	}
	for _, log := range slices.Sorted(maps.Keys(status.Lag)) {
		if lag := status.Lag[log].Seconds; lag > maxLag {
			lacks = append(lacks, fmt.Sprintf("is %.0f s behind %s", lag, log))
		}
	}
	for _, job := range status.GC {
		if job.OldestSeconds > maxGarbageAge && job.Name != "erasures_aging" { // that stage takes a day by default
			lacks = append(lacks, fmt.Sprintf("garbage collection of %s is %.0f min behind, and waits for %s", job.Name, job.OldestSeconds/60, cmp.Or(job.WaitsFor, "nothing")))
		}
	}
	if !status.Handles.Decides {
		lacks = append(lacks, "claims of handles get 503: "+status.Handles.Reason)
	}
	return lacks
}

// askRouter also says if the router passes its own region over, as after a drain that was forgotten.
func askRouter(r topology.Region) func(context.Context, *http.Client, string) (State, string, error) {
	return func(ctx context.Context, via *http.Client, base string) (State, string, error) {
		var status struct{ Current string }
		err := request.Page(ctx, via, base, "/router/status", &status)
		if err == nil {
			_, _, err = askReady(ctx, via, base)
		}
		if status.Current != r.Name {
			return StateReady, "sends its clients to " + status.Current, err
		}
		return StateReady, "", err
	}
}
