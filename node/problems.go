package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
)

// maxClockOffset is how far this region's clock may differ from the median of all regions' clocks before that is reported
// as a problem. The alert PangeaClockOff uses the same threshold.
const maxClockOffset = time.Second

// problems returns the conditions of this region that last until an operator acts.
func (n *Node) problems() []region.Problem {
	return slices.Concat(n.replicationProblems(), n.store.Problems(), n.cfg.TopologyReloads.Problems(), n.clockProblems(),
		n.loopProblems(), n.lostWrites.problems(), n.trust.Problems())
}

// warnings returns the conditions that must not stop an upgrade. The `pangea status --wait` of every release fails for any problem.
func (n *Node) warnings() []region.Problem {
	return slices.Concat(n.frozenStock.Problems(), n.standbyWarnings())
}

// clockProblems returns a problem if this region's clock differs from the median of all regions' clocks by more than
// maxClockOffset. With only two regions, the one whose clock is ahead reports the problem.
func (n *Node) clockProblems() []region.Problem {
	lead, direction := n.tracker.View().ClockAheadOfMedian(), "ahead of"
	if lead.Abs() <= maxClockOffset {
		return nil
	}
	if lead < 0 {
		direction = "behind"
	}
	remedy := "Check NTP on the machines of all regions with `timedatectl`. No restart is needed."
	if n.clock.currentSkew() != 0 {
		remedy = "Remove the skew that was set by --clock-skew, clock.skew in topology.yaml, or `pangea chaos`."
	}
	detail := fmt.Sprintf("the clock of %s is %.0f s %s the other regions", n.cfg.Region, lead.Abs().Seconds(), direction)
	return []region.Problem{{Kind: "clock", Detail: detail, Remedy: remedy}}
}

// logProblems logs when a problem begins and ends, until ctx is cancelled. It does not use the database, so it keeps
// running while other loops hang.
func (n *Node) logProblems(ctx context.Context) error {
	var logged map[string]region.Problem
	for poll.Sleep(ctx, n.cfg.MonitorInterval) {
		current := n.problemsToLog()
		for _, name := range slices.Sorted(maps.Keys(current)) {
			if _, known := logged[name]; !known {
				n.cfg.Logger.Warn(current[name].Detail, "problem", name, "remedy", current[name].Remedy)
			}
			delete(logged, name)
		}
		for _, name := range slices.Sorted(maps.Keys(logged)) {
			n.cfg.Logger.Info("a problem has ended", "problem", name)
		}
		logged = current
	}
	return nil
}

// problemsToLog returns the problems and warnings that no component logs itself, by kind. Each stuck loop is a kind of its own.
func (n *Node) problemsToLog() map[string]region.Problem {
	all := slices.Concat(n.clockProblems(), n.warnings())
	for _, l := range n.watchdog.Status() {
		if l.Stuck {
			all = append(all, describeStuckLoops("loop-stuck/"+l.Name, l)...)
		}
	}
	byKind := map[string]region.Problem{}
	for _, p := range all {
		byKind[p.Kind] = p
	}
	return byKind
}
