package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region/topology"
)

// temporaryStackDir is the directory below .pangea in which StartTemporaryStack creates its temporary stack.
const temporaryStackDir = "bench"

// StartTemporaryStack starts an empty stack with the given topology in .pangea/bench. Every benchmark thus begins in the same
// state, and leaves the main stack's data alone. It fails while the main stack is running, because both use the same
// ports. The caller must call Clean on the result.
func (s *Stack) StartTemporaryStack(ctx context.Context, world *topology.Topology, report ProgressFunc) (*Stack, error) {
	if err := s.CheckStopped(); err != nil {
		return nil, err
	}
	if err := s.removeTemporaryStack(ctx, report); err != nil {
		return nil, fmt.Errorf("clean up after the last measurement: %w", err)
	}
	world, err := withoutExternalResources(ctx, world)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(s.installExecutable(), s.makeTemporaryStackDir(world)); err != nil {
		return nil, fmt.Errorf("make the root of a fresh stack: %w", err)
	}
	fresh, err := Open(s.statePath(temporaryStackDir))
	if err != nil {
		return nil, err
	}
	fresh.PostgresTemplateDir, fresh.UseAllCPUs, fresh.GCPercent = s.PostgresTemplateDir, s.UseAllCPUs, s.GCPercent
	if s.UseTmpfsDisks {
		err = fresh.mountDisks(ctx)
	}
	if err == nil {
		_, err = fresh.Up(ctx, report)
	}
	if err == nil {
		err = fresh.WaitForLeaders(ctx, report)
	}
	if err != nil {
		return nil, errors.Join(err, fresh.Clean(context.WithoutCancel(ctx), report))
	}
	return fresh, nil
}

// CheckStopped returns an error if any of the stack's processes is running. Benchmarks call it because they need the
// same ports.
func (s *Stack) CheckStopped() error {
	if slices.ContainsFunc(s.ProcessNames(), s.Alive) {
		return errors.New("the stack is up, and the measurement needs its ports: stop it with `pangea down`, its data is kept")
	}
	return nil
}

// withoutExternalResources returns a copy of the topology in which external databases and credentials are replaced by local
// ones. It fails if the topology uses an external NATS cluster.
func withoutExternalResources(ctx context.Context, world *topology.Topology) (*topology.Topology, error) {
	if len(world.NATS.URL) > 0 {
		return nil, errors.New("a fresh stack cannot use an external NATS cluster: leave nats.url out of topology.yaml")
	}
	own := *world
	if own.TrustPath != "" {
		own.TrustPath = localTrustDir
	}
	own.Regions = slices.Clone(world.Regions)
	for i, r := range own.Regions {
		if !r.HasExternalDatabase() {
			continue
		}
		address, err := process.ReserveAddress(ctx)
		if err != nil {
			return nil, err
		}
		own.Regions[i].Postgres = address
	}
	return &own, nil
}

func (s *Stack) makeTemporaryStackDir(world *topology.Topology) error {
	state := s.statePath(temporaryStackDir, ".pangea")
	if err := os.MkdirAll(state, 0o755); err != nil {
		return err
	}
	text, err := yaml.Marshal(world)
	if err != nil {
		return err
	}
	if err := os.WriteFile(s.statePath(temporaryStackDir, "topology.yaml"), text, 0o644); err != nil {
		return err
	}
	return replaceAtomically(filepath.Join(state, "bin"), func(next string) error { return os.Symlink(s.statePath("bin"), next) })
}

// removeTemporaryStack stops and deletes the temporary stack created by StartTemporaryStack, if there is one.
func (s *Stack) removeTemporaryStack(ctx context.Context, report ProgressFunc) error {
	fresh, err := Open(s.statePath(temporaryStackDir))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return fresh.Clean(ctx, report)
}
