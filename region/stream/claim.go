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
	// namesFreeAfter is how long a region's subject must carry no report before its names count as unused. Regions
	// report every second.
	namesFreeAfter = 2 * time.Second
	// rivalTimeout is how long a competing process may keep reporting before this process yields the names. It is long
	// enough for a process that has lost the region's database to notice the loss.
	rivalTimeout = 8 * time.Second
)

// A nameClaim gives one process exclusive use of a region's stream and subject names in a shared NATS cluster. It
// protects against other worlds and against copies of the region. The first process wins. A process that has lost never
// publishes again, because it would otherwise take over while the winner restarts.
//
// A nil *nameClaim, as used with an embedded server, is always held.
type nameClaim struct {
	names    natsNames
	instance string // id of this process
	logger   *slog.Logger

	mu             sync.Mutex
	connectedAt    time.Time // when the cluster was first reached
	firstAttemptAt time.Time // when this process first wanted to use the names
	heldSince      time.Time // when this process began to use the names
	lost           bool      // this process has permanently lost the names to another process

	// The remaining fields describe rivals: other processes that report under the same names.

	lastRivalReport time.Time // when the last report from a rival arrived
	rivalReady      bool      // whether the rival was ready in that report
	olderRivalSince time.Time // when a ready rival with an older claim was first seen
	warned          bool      // a rival with a newer claim has been logged
}

// markConnected records the first connection to the cluster, from which time rivals' reports can be received.
func (c *nameClaim) markConnected() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connectedAt = cmp.Or(c.connectedAt, time.Now())
}

// acquire claims the names if they are free, and returns the time since which this process has held them. It returns
// errClaimPending while it is still listening for rivals, and ErrNamesInUse if a rival has won.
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

// observeReport handles a message on the region's own report subject, and detects rivals.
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

// claimedBefore reports whether the sender of r claimed the names before the process instance, which claimed them at
// since. Older builds report no time, and never count as earlier.
func (r *wireReport) claimedBefore(since time.Time, instance string) bool {
	if r.ClaimedAt.Equal(since) {
		return r.Instance < instance
	}
	return !r.ClaimedAt.IsZero() && r.ClaimedAt.Before(since)
}
