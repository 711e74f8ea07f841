package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// awaitPollInterval is short, so that the next fault is injected before the region leaves the awaited state.
const awaitPollInterval = 15 * time.Millisecond

// awaitableState is a region state that AwaitState can wait for. A region that does not respond counts as unready.
type awaitableState struct {
	name, description string
	matches           func(region.Status) bool
}

func awaitableStates() []awaitableState {
	return []awaitableState{
		{"ready", "serves", func(s region.Status) bool { return s.Ready }},
		{"unready", "does not serve", func(s region.Status) bool { return !s.Ready }},
		{"joins", "installs a snapshot", func(s region.Status) bool { return s.Bootstrap != nil && s.Bootstrap.Donor != "" }},
		{"salvages", "replays its own log", func(s region.Status) bool {
			return s.Recovery.DataState == string(recovery.ReplayingStream) || strings.HasPrefix(s.NotReadyReason, "it reads back") || // Older builds do not report DataState, so also search the human-readable reason.
				hasLagInMatchingLog(s, func(log string) bool { return log == s.Region || strings.HasPrefix(log, s.Region+".") })
		}},
		{"behind", "has unapplied entries", func(s region.Status) bool { return hasLagInMatchingLog(s, func(string) bool { return true }) }},
	}
}

// hasLagInMatchingLog reports whether the region is behind on any replication log whose name matches.
func hasLagInMatchingLog(s region.Status, matches func(log string) bool) bool {
	for log, lag := range s.Lag {
		if lag.Entries > 0 && matches(log) {
			return true
		}
	}
	return false
}

// AwaitState returns an action that waits until a region reaches a state, as in "eu ready". A timeout is not an error.
func (w *World) AwaitState(args []string, timeout time.Duration) (Action, error) {
	var names []string
	for _, s := range awaitableStates() {
		if names = append(names, s.name); len(args) != 2 || args[1] != s.name {
			continue
		}
		name, err := w.parseRegion(args[:1])
		return Action{
			Do:                func(ctx context.Context) error { return w.waitForState(ctx, name, s, timeout) },
			EffectDescription: fmt.Sprintf("waited for %s until it %s, for %v at most", name, s.description, timeout),
		}, err
	}
	return Action{}, usageErrorf("name a region and a state, such as %s ready: the states are %s", w.Topology.RegionNames()[0], strings.Join(names, ", "))
}

func (w *World) waitForState(ctx context.Context, name string, want awaitableState, timeout time.Duration) error {
	r, err := w.Topology.Region(name)
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		is, err := w.fetchStatus(limited, r)
		if limited.Err() == nil && (err == nil && want.matches(is) || err != nil && want.name == "unready") {
			return nil
		}
		if err := Sleep(limited, awaitPollInterval); errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			fmt.Fprintf(w.Progress, "timed out after %v without seeing that %s %s: continuing\n", timeout, name, want.description)
			return nil
		} else if err != nil {
			return err
		}
	}
}

// maxReconnectWait bounds AwaitReconnection.
const maxReconnectWait = 5 * time.Second

// AwaitReconnection waits until running regions with healthy links have each received a new report from the other.
// Before that they refuse requests that need a peer which was unreachable. A timeout is not an error.
func (w *World) AwaitReconnection(ctx context.Context) {
	begun := time.Now()
	ctx, cancel := context.WithTimeout(ctx, maxReconnectWait)
	defer cancel()
	s := w.Status(ctx)
	for _, r := range w.Topology.Regions {
		isAwaited := func(p region.PeerStatus) bool {
			return s.canCommunicate(r.Name, p.Region) && p.SecondsSinceLastReport > time.Since(begun).Seconds()
		}
		_ = poll.Until(ctx, awaitPollInterval, func() (bool, error) {
			if !s.responds(r.Name) {
				return true, nil
			}
			status, err := w.fetchStatus(ctx, r)
			return !slices.ContainsFunc(status.Peers, isAwaited), err
		})
	}
}

func (s Status) responds(name string) bool {
	return slices.ContainsFunc(s.Regions, func(r RegionStatus) bool { return r.Name == name && r.StatusError == "" })
}

// canCommunicate reports whether both regions respond, and no link between them has a fault.
func (s Status) canCommunicate(a, b string) bool {
	return s.responds(a) && s.responds(b) && !slices.ContainsFunc(s.Links, func(l LinkStatus) bool {
		return (l.From == a && l.To == b || l.From == b && l.To == a) && l.NATS.Health != links.Healthy
	})
}
