package chaos

import (
	"context"
	"io"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
)

// World is the running stack that faults are injected into.
type World struct {
	Topology  *topology.Topology
	Network   *links.Network
	Processes Processes
	Progress  io.Writer // receives a progress message every second while a process starts
}

// Processes controls the processes of a stack. They have names such as region-us, postgres-us and toxiproxy.
type Processes interface {
	ProcessNames() []string
	// Kill sends SIGKILL to the named process. Killing a dead process is not an error.
	Kill(processName string) error
	// Pause suspends the named process. Pausing a dead process is an error.
	Pause(ctx context.Context, processName string) error
	// Alive reports whether the named process exists, paused or not.
	Alive(processName string) bool
	// Paused reports whether the named process is suspended.
	Paused(processName string) bool
	// SkewClock overrides the configured offset of a region's clock, across restarts, until ResetClockSkew is called.
	SkewClock(region string, by time.Duration) error
	ResetClockSkew(region string) error
	// Destroy kills a region's process and its Postgres, and deletes their data. It is idempotent.
	Destroy(ctx context.Context, region string) error
	// HasData reports whether a region has a database, running or not.
	HasData(region string) bool
	// Start starts or resumes the named process with its existing data, and waits until it is ready.
	Start(ctx context.Context, processName string) error
}

// Sleep waits for d. It returns ctx.Err() if ctx is done first.
func Sleep(ctx context.Context, d time.Duration) error {
	poll.Sleep(ctx, d)
	return ctx.Err()
}
