package verify

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
)

const (
	pollInterval       = 100 * time.Millisecond
	firstProgressDelay = 2 * time.Second
	progressInterval   = 5 * time.Second
	// logIdleThreshold is how long a replication log must stop growing before its region counts as idle.
	logIdleThreshold = 3 * time.Second
	// statusTimeout is how long a region may take to respond before it counts as unreachable.
	statusTimeout = 5 * time.Second
)

func (v *verifier) waitForEqualVectors(ctx context.Context) error {
	start, logs := time.Now(), logGrowthTracker{logHeads: crdt.Vector{}, lastGrowthAt: map[crdt.Origin]time.Time{}}
	nextLine := start.Add(firstProgressDelay)
	var missing string
	err := poll.Until(ctx, pollInterval, func() (bool, error) {
		heads, lacks := v.pollVectors(ctx)
		if lacks == "" {
			return true, nil
		}
		if ctx.Err() == nil || missing == "" { // do not overwrite the real reason with a cancellation error
			missing = lacks
			logs.observe(heads, time.Now())
		}
		if now := time.Now(); now.After(nextLine) {
			fmt.Fprintf(v.out, "%3.0fs  waiting for equal vectors: %s\n", now.Sub(start).Seconds(), missing)
			nextLine = now.Add(progressInterval)
		}
		return false, nil
	})
	if err != nil {
		return fmt.Errorf("no equal vectors within %v: %s; %s", time.Since(start).Round(time.Second), missing, logs.troubleshootingHint(time.Now()))
	}
	return nil
}

// pollVectors fetches the version vector of every region, and returns their element-wise maximum. lagDescription names
// the regions that are unreachable or behind. It is empty if all vectors are equal.
func (v *verifier) pollVectors(ctx context.Context) (heads crdt.Vector, lagDescription string) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	statuses, errs := fetchFromAllRegions[region.Status](ctx, v, "/status")
	heads = crdt.Vector{}
	vectors := make([]crdt.Vector, len(statuses))
	for i, status := range statuses {
		vector, err := crdt.ParseVector(status.Vector)
		if err != nil {
			errs[i] = fmt.Errorf("status of %s: %w", v.regionNames[i], err)
		}
		vectors[i] = vector
		heads.Join(vector)
	}
	var parts []string
	for i, name := range v.regionNames {
		if errs[i] != nil {
			parts = append(parts, errs[i].Error())
		} else if behind := describeLag(vectors[i], heads); behind != "" {
			parts = append(parts, name+" lacks entries: "+behind)
		}
	}
	return heads, strings.Join(parts, "; ")
}

func describeLag(v, heads crdt.Vector) string {
	var parts []string
	for _, o := range heads.Origins() {
		if n := heads[o] - v[o]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d of %s", n, o))
		}
	}
	return strings.Join(parts, ", ")
}

// logGrowthTracker tracks when each region's log last grew, to detect clients that are still writing.
type logGrowthTracker struct {
	logHeads     crdt.Vector
	lastGrowthAt map[crdt.Origin]time.Time // when each log was last seen to grow
}

func (g logGrowthTracker) observe(heads crdt.Vector, now time.Time) {
	for o, seq := range heads {
		if before, known := g.logHeads[o]; known && seq > before {
			g.lastGrowthAt[o] = now
		}
	}
	g.logHeads.Join(heads)
}

// troubleshootingHint returns a hint for the user when the version vectors do not converge.
func (g logGrowthTracker) troubleshootingHint(now time.Time) string {
	var growing []string
	for _, o := range g.logHeads.Origins() {
		if now.Sub(g.lastGrowthAt[o]) < logIdleThreshold {
			growing = append(growing, o.String())
		}
	}
	if len(growing) > 0 {
		return "writers are still active in " + strings.Join(growing, " and ") + ": stop them and repeat"
	}
	return "nobody writes any more: look for dead regions and cut links with `pangea status`, and on one machine with `pangea chaos status`"
}
