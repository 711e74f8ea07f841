package running

import (
	"context"
	"slices"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/compose"
	"github.com/pangea-db/pangea/local/stack"
)

// Processes gives access to a stack's processes, for fault injection and resource measurement.
type Processes interface {
	chaos.Processes

	// Pids returns the pids of the live processes on this machine, by process name.
	Pids() (map[string]int, error)
}

// DetectStack returns the container stack if containers exist and no local process is alive. Otherwise it returns the stack
// of local processes, even if that is stopped.
func DetectStack(ctx context.Context, local *stack.Stack, root string) (Processes, error) {
	if AnyAlive(local) {
		return local, nil
	}
	containers, err := compose.Open(root)
	if err != nil {
		return nil, err
	}
	if containers.HasContainers(ctx) {
		return containerProcesses{containers, local}, nil
	}
	return local, nil
}

func AnyAlive(processes chaos.Processes) bool {
	return slices.ContainsFunc(processes.ProcessNames(), processes.Alive)
}

// containerProcesses implements Processes for containers. It sets clock skew through the local stack, because the
// containers read their offsets from that stack's files.
type containerProcesses struct {
	*compose.Stack
	localStack *stack.Stack
}

func (c containerProcesses) SkewClock(region string, by time.Duration) error {
	return c.localStack.SkewClock(region, by)
}

func (c containerProcesses) ResetClockSkew(region string) error {
	return c.localStack.ResetClockSkew(region)
}
