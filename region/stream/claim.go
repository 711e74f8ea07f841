package stream

import (
	"cmp"
	"encoding/json"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

var (
	// ErrNamesInUse means that another process uses this region's stream and subject names in the NATS cluster.
	ErrNamesInUse = errors.New("another process uses this region's names in the NATS cluster")

	errClaimPending = errors.New("still checking whether another process uses this region's names in the NATS cluster")
)

const (
	// namesFreeAfter is how long no status report may appear on a region's NATS subject before the region's stream and
	// subject names count as unused. A running region publishes a report every second.
	namesFreeAfter = 2 * time.Second
	// rivalTimeout is how long another process may keep publishing under this region's NATS names before this process
	// gives them up. It leaves a replaced process enough time to notice that it no longer holds the region's database.
	rivalTimeout = 8 * time.Second
)

// A nameClaim gives one process exclusive use of a region's stream and subject names in a shared NATS cluster. Another
// deployment, or a copy of the region, could otherwise publish under the same names. The first process wins. A process
// that has lost never publishes again, because it would otherwise take over while the winner restarts.
//
// An embedded server is not shared and needs no claim. It uses a nil *nameClaim, on which acquire always succeeds.
type nameClaim struct {
	names    natsNames
	instance string // id of this process
	logger   *slog.Logger

	mu             sync.Mutex
	connectedAt    time.Time // when this process first connected to the NATS cluster
	firstAttemptAt time.Time // when this process first tried to claim the region's NATS names
	heldSince      time.Time // when this process acquired the region's NATS names
	lost           bool      // whether another process has won the region's NATS names for good

	// The remaining fields describe rivals: other processes that publish status reports under this region's NATS names.

	lastRivalReport time.Time // when the last status report of a competing process arrived
	rivalReady      bool      // whether the competing process last reported that it was ready to serve
	olderRivalSince time.Time // since when a competing process that claimed the names earlier has been seen serving
	warned          bool      // whether an error was logged about a process that claimed the names after this one
}

// markConnected records the time of the first connection to the NATS cluster. The period of listening for competing
// processes starts then.
func (c *nameClaim) markConnected() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connectedAt = cmp.Or(c.connectedAt, time.Now())
}

// acquire claims the region's NATS names if they are free, and returns the time since which this process has held them.
// It returns errClaimPending while it is still listening for competing processes, and ErrNamesInUse if such a process
// has won.
func (c *nameClaim) acquire() (since time.Time, err error) {
	if c == nil {
		return since, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	c.firstAttemptAt = cmp.Or(c.firstAttemptAt, now)
	switch {
	case c.lost:
		return since, ErrNamesInUse
	case !c.heldSince.IsZero():
		return c.heldSince, nil
	case c.connectedAt.IsZero(), now.Sub(c.connectedAt) < namesFreeAfter:
		return since, errClaimPending
	case now.Sub(c.lastRivalReport) >= namesFreeAfter:
	case now.Sub(c.firstAttemptAt) < rivalTimeout:
		return since, errClaimPending
	case c.rivalReady:
		c.markLost()
		return since, ErrNamesInUse
	}
	c.heldSince = time.Now()
	return c.heldSince, nil
}

func (c *nameClaim) markLost() {
	c.lost = true
	c.logger.Error("another process uses this region's names in the NATS cluster; this one does not ship its log. "+
		"If it belongs to another world, set nats.world in topology.yaml and restart the regions; if it is a copy of this region, stop one of them",
		"stream", c.names.streamName())
}

// observeReport inspects a status report on this region's own NATS subject, to detect another process that publishes
// under the same name.
func (c *nameClaim) observeReport(m *nats.Msg) {
	var r wireReport
	if err := json.Unmarshal(m.Data, &r); err != nil || r.Instance == c.instance {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastRivalReport, c.rivalReady = time.Now(), r.Ready
	switch {
	case !r.Ready:
		c.olderRivalSince = time.Time{}
	case c.lost || c.heldSince.IsZero():
	case r.claimedBefore(c.heldSince, c.instance):
		c.olderRivalSince = cmp.Or(c.olderRivalSince, c.lastRivalReport)
		if c.lastRivalReport.Sub(c.olderRivalSince) >= rivalTimeout {
			c.markLost()
		}
	case !c.warned:
		c.warned = true
		c.logger.Error("another process has begun to use this region's names in the NATS cluster; stop it, or set nats.world in its topology.yaml",
			"stream", c.names.streamName())
	}
}

// claimedBefore reports whether the report's sender claimed the region's NATS names before the time since. A tie is
// broken by comparing the sender's process ID with instance. Older builds send no claim time, and never count as
// earlier.
func (r *wireReport) claimedBefore(since time.Time, instance string) bool {
	if r.ClaimedAt.Equal(since) {
		return r.Instance < instance
	}
	return !r.ClaimedAt.IsZero() && r.ClaimedAt.Before(since)
}
