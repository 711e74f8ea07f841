package compose

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/pangea-db/pangea/region/topology"
)

// Stack controls the Docker Compose containers that run Pangea from one source checkout.
type Stack struct {
	rootDir string
	topo    *topology.Topology
}

// Open reads topology.yaml in root and returns its Stack. It does not contact Docker.
func Open(root string) (*Stack, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, fmt.Errorf("path of %s: %w", root, err)
	}
	topo, err := topology.Load(filepath.Join(root, "topology.yaml"))
	if err != nil {
		return nil, err
	}
	return &Stack{rootDir: root, topo: topo}, nil
}

// Up builds Pangea's image, starts the containers that are not running, and waits until all are healthy.
func (s *Stack) Up(ctx context.Context, out, errs io.Writer) error {
	if s.topo.TrustPath != "" {
		return errors.New("topology.yaml has the key trust, and the containers have no certificates: take the key out, or run this world with `pangea up`")
	}
	for _, prepare := range []func() error{s.CheckMountsReadable, s.MakeSecrets, s.makeClockSkewDir} {
		if err := prepare(); err != nil {
			return err
		}
	}
	return s.runComposeStreaming(ctx, out, errs, "up", "--detach", "--build", "--wait")
}

// Down stops and removes the containers, and with deleteData their volumes.
func (s *Stack) Down(ctx context.Context, deleteData bool, out, errs io.Writer) error {
	args := []string{"down", "--remove-orphans"}
	if deleteData {
		args = append(args, "--volumes")
	}
	return s.runComposeStreaming(ctx, out, errs, args...)
}
