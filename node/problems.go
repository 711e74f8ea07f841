package node

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// maxClockOffset is how far this region's clock may differ from the median of all regions' clocks before that is reported
// as a problem. The alert PangeaClockOff uses the same threshold.
const maxClockOffset = time.Second

// problems returns the conditions of this region that last until an operator acts.
func (n *Node) problems() []region.Problem {
	return slices.Concat(n.replicationProblems(), n.store.Problems(), n.cfg.TopologyReloads.Problems(), n.clockProblems(), n.gc.Problems(), n.trust.Problems())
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

// logClockProblem logs when clockProblems starts or stops reporting a problem.
func (k *monitor) logClockProblem() {
	problems := k.node.clockProblems()
	switch {
	case problems != nil && !k.clockWarningLogged:
		k.node.cfg.Logger.Warn(problems[0].Detail, "remedy", problems[0].Remedy)
	case problems == nil && k.clockWarningLogged:
		k.node.cfg.Logger.Info("the clock agrees with those of the other regions again")
	}
	k.clockWarningLogged = problems != nil
}
