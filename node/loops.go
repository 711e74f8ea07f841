package node

import (
	"fmt"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/gc"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/watchdog"
)

const stuckLoopRemedy = "Remove the cause, which is most often in the region's database. The work then resumes by itself. See PangeaLoopStuck in the runbook."

// loopProblems returns one problem for the stuck jobs of the garbage collector, and one for all other stuck loops.
func (n *Node) loopProblems() []region.Problem {
	var jobs, others []region.LoopStatus
	for _, l := range n.watchdog.Status() {
		switch {
		case !l.Stuck:
		case strings.HasPrefix(l.Name, gc.LoopPrefix):
			jobs = append(jobs, l)
		default:
			others = append(others, l)
		}
	}
	return append(describeStuckLoops("loop-stuck", others...), describeStuckLoops("gc-stalled", jobs...)...)
}

// describeStuckLoops returns a problem that names all loops, or nil if there are none. It gives only the first loop's
// error, because they usually share a cause.
func describeStuckLoops(kind string, stuck ...region.LoopStatus) []region.Problem {
	if len(stuck) == 0 {
		return nil
	}
	first := stuck[0]
	detail := fmt.Sprintf("the background loop %s has made no progress for %.0f s", first.Name, first.SecondsWithoutProgress)
	var others []string
	for _, l := range stuck[1:] {
		others = append(others, l.Name)
	}
	if len(others) > 0 {
		detail += " (also stuck: " + strings.Join(others, ", ") + ")"
	}
	if first.Error != "" {
		detail += ": " + first.Error
	}
	return []region.Problem{{Kind: kind, Detail: detail, Remedy: stuckLoopRemedy}}
}

// watchedPublisher records each report to the peers as a step of a loop.
type watchedPublisher struct {
	to   position.ReportPublisher
	loop *watchdog.Loop
}

func (p watchedPublisher) PublishReport(r region.Report) error {
	return p.loop.Do(func() error { return p.to.PublishReport(r) })
}
