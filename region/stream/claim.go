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
	// ErrStreamNamesInUse means that another process uses this region's stream and subject names in the NATS cluster.
	ErrStreamNamesInUse = errors.New("another process uses this region's names in the NATS cluster")

	errNameClaimPending = errors.New("still checking whether another process uses this region's names in the NATS cluster")
)

const (
	// quietPeriodBeforeClaim is how long a region's NATS subject must be idle before this process may use it. Another
	// process that uses the subject would publish every second.
	quietPeriodBeforeClaim = 2 * time.Second
	// yieldToOtherProcessAfter is how long this process waits for a competing process to stop using the region's NATS names.
	// It is long enough for a fenced predecessor to shut down.
	yieldToOtherProcessAfter = 8 * time.Second
)

// A streamNameClaim gives one process exclusive use of a region's stream and subject names in a shared NATS cluster. Another
// deployment, or a copy of the region, could otherwise publish under the same names. The first process wins. A process
// that has lost never publishes again, because it would otherwise take over while the winner restarts.
//
// An embedded server is not shared and needs no claim. It uses a nil *streamNameClaim, on which acquire always succeeds.
type streamNameClaim struct {
	names      natsNames
	instanceID string // id of this process
	logger     *slog.Logger

	mu                 sync.Mutex
	connectedAt        time.Time // when this process first connected to the NATS cluster
	firstAttemptAt     time.Time // when this process first tried to claim the region's NATS names
	heldSince          time.Time // when this process acquired the region's NATS names
	lostToOtherProcess bool      // whether another process has won the region's NATS names for good

	// The remaining fields describe other processes that publish under this region's NATS names.

	otherProcessLastReportAt   time.Time // when the last status report of a competing process arrived
	otherProcessReady          bool      // whether the competing process last reported that it was ready to serve
	earlierClaimantFirstSeenAt time.Time // when this process first saw a competing process with an earlier claim to the NATS names
	loggedLaterClaimant        bool      // whether a competing process with a later claim to the NATS names was logged
}

// markConnected records the time of the first connection to the NATS cluster.
func (c *streamNameClaim) markConnected() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connectedAt = cmp.Or(c.connectedAt, time.Now())
}

// acquire claims the region's NATS names, and returns when this process first obtained them. It returns
// errNameClaimPending while it still listens for competing processes, and ErrStreamNamesInUse if one has won.
func (c *streamNameClaim) acquire() (since time.Time, err error) {
	if c == nil {
		return since, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	c.firstAttemptAt = cmp.Or(c.firstAttemptAt, now)
	switch {
	case c.lostToOtherProcess:
		return since, ErrStreamNamesInUse
	case !c.heldSince.IsZero():
		return c.heldSince, nil
	case c.connectedAt.IsZero(), now.Sub(c.connectedAt) < quietPeriodBeforeClaim:
		return since, errNameClaimPending
	case now.Sub(c.otherProcessLastReportAt) >= quietPeriodBeforeClaim:
	case now.Sub(c.firstAttemptAt) < yieldToOtherProcessAfter:
		return since, errNameClaimPending
	case c.otherProcessReady:
		c.markLost()
		return since, ErrStreamNamesInUse
	}
	c.heldSince = time.Now()
	return c.heldSince, nil
}

func (c *streamNameClaim) markLost() {
	c.lostToOtherProcess = true
	c.logger.Error("another process uses this region's names in the NATS cluster; this one does not ship its log. "+
		"If it belongs to another world, set nats.world in topology.yaml and restart the regions; if it is a copy of this region, stop one of them",
		"stream", c.names.streamName())
}

// observeReport inspects a status report on this region's own NATS subject, to detect another process that publishes
// under the same name.
func (c *streamNameClaim) observeReport(m *nats.Msg) {
	var r wireReport
	if err := json.Unmarshal(m.Data, &r); err != nil || r.Instance == c.instanceID {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.otherProcessLastReportAt, c.otherProcessReady = time.Now(), r.Ready
	switch {
	case !r.Ready:
		c.earlierClaimantFirstSeenAt = time.Time{}
	case c.lostToOtherProcess || c.heldSince.IsZero():
	case r.claimedNamesBefore(c.heldSince, c.instanceID):
		c.earlierClaimantFirstSeenAt = cmp.Or(c.earlierClaimantFirstSeenAt, c.otherProcessLastReportAt)
		if c.otherProcessLastReportAt.Sub(c.earlierClaimantFirstSeenAt) >= yieldToOtherProcessAfter {
			c.markLost()
		}
	case !c.loggedLaterClaimant:
		c.loggedLaterClaimant = true
		c.logger.Error("another process has begun to use this region's names in the NATS cluster; stop it, or set nats.world in its topology.yaml",
			"stream", c.names.streamName())
	}
}

// claimedNamesBefore reports whether the report's sender claimed the region's NATS names before ownClaimTime. Process
// IDs break a tie. It returns false for older builds, which send no claim time.
func (r *wireReport) claimedNamesBefore(ownClaimTime time.Time, ownInstanceID string) bool {
	if r.StreamNamesClaimedAt.Equal(ownClaimTime) {
		return r.Instance < ownInstanceID
	}
	return !r.StreamNamesClaimedAt.IsZero() && r.StreamNamesClaimedAt.Before(ownClaimTime)
}
