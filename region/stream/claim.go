package stream

import (
	"encoding/json"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

var (
	// ErrNamesInUse means that another process uses this region's stream and subject names in the NATS cluster.
	ErrTaken = errors.New("another process uses this region's names in the NATS cluster")

	errListening = errors.New("still checking whether another process uses this region's names in the NATS cluster")
)

const (
	// namesFreeAfter is how long a region's subject must carry no report before its names count as unused. Regions
	// report every second.
	freeAfter = 2 * time.Second
	// rivalTimeout is how long a competing process may keep reporting before this process yields the names. It is long
	// enough for a process that has lost the region's database to notice the loss.
	rivalPatience = 8 * time.Second
)

// A nameClaim gives one process exclusive use of a region's stream and subject names in a shared NATS cluster. It
// protects against other worlds and against copies of the region. The first process wins. A process that has lost never
// publishes again, because it would otherwise take over while the winner restarts.
//
// A nil *nameClaim, as used with an embedded server, is always held.
type claim struct {
	names    names
	instance string // id of this process
	logger   *slog.Logger

	mu      sync.Mutex
	reached time.Time // when the cluster was first reached
	wanted  time.Time // when this process first wanted to use the names
	since   time.Time // when this process began to use the names
	lost    bool      // this process has permanently lost the names to another process

	// The remaining fields describe rivals: other processes that report under the same names.

	heard  time.Time // when the last report from a rival arrived
	ready  bool      // whether the rival was ready in that report
	rival  time.Time // when a ready rival with an older claim was first seen
	warned bool      // a rival with a newer claim has been logged
}

// markConnected records the first connection to the cluster, from which time rivals' reports can be received.
func (c *claim) reach() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.reached.IsZero() {
		c.reached = time.Now()
	}
}

// acquire claims the names if they are free, and returns the time since which this process has held them. It returns
// errClaimPending while it is still listening for rivals, and ErrNamesInUse if a rival has won.
func (c *claim) use() (since time.Time, err error) {
	if c == nil {
		return since, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if c.wanted.IsZero() {
		c.wanted = now
	}
	switch {
	case c.lost:
		return since, ErrTaken
	case !c.since.IsZero():
		return c.since, nil
	case c.reached.IsZero(), now.Sub(c.reached) < freeAfter:
		return since, errListening
	case now.Sub(c.heard) >= freeAfter:
	case now.Sub(c.wanted) < rivalPatience:
		return since, errListening
	case c.ready:
		c.lose()
		return since, ErrTaken
	}
	c.since = time.Now()
	return c.since, nil
}

func (c *claim) lose() {
	c.lost = true
	c.logger.Error("another process uses this region's names in the NATS cluster; this one does not ship its log. "+
		"If it belongs to another world, set nats.world in topology.yaml and restart the regions; if it is a copy of this region, stop one of them",
		"stream", c.names.stream())
}

// observeReport handles a message on the region's own report subject, and detects rivals.
func (c *claim) hear(m *nats.Msg) {
	var r report
	if err := json.Unmarshal(m.Data, &r); err != nil || r.Instance == c.instance {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.heard, c.ready = time.Now(), r.Ready
	switch {
	case !r.Ready:
		c.rival = time.Time{}
	case c.lost || c.since.IsZero():
	case r.precedes(c.since, c.instance):
		if c.rival.IsZero() {
			c.rival = c.heard
		}
		if c.heard.Sub(c.rival) >= rivalPatience {
			c.lose()
		}
	case !c.warned:
		c.warned = true
		c.logger.Error("another process has begun to use this region's names in the NATS cluster; stop it, or set nats.world in its topology.yaml",
			"stream", c.names.stream())
	}
}

// claimedBefore reports whether the sender of r claimed the names before the process instance, which claimed them at
// since. Older builds report no time, and never count as earlier.
func (r *report) precedes(since time.Time, instance string) bool {
	if r.Since.Equal(since) {
		return r.Instance < instance
	}
	return !r.Since.IsZero() && r.Since.Before(since)
}
