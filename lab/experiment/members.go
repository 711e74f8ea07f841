package experiment

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/local/stack"
)

// TempClusterTopologyPath is the path of the topology.yaml of an experiment's temporary cluster. It is relative to the working
// directory of the commands that Lab.ProgramCommand returns.
const TempClusterTopologyPath = ".pangea/bench/topology.yaml"

// tempClusterDir returns the root directory of the temporary cluster that an experiment starts.
func (l *Lab) tempClusterDir() string { return resolvePath(l.Command, ".pangea/bench") }

// ChangeTopology calls change to edit the topology.yaml of the experiment's temporary cluster, and applies the edit. It
// returns when added regions are serving and removed regions have stopped.
func (w *World) ChangeTopology(ctx context.Context, change func(root string) error) error {
	if err := change(w.tempClusterDir()); err != nil {
		return err
	}
	now, err := stack.Open(w.tempClusterDir())
	if err != nil {
		return err
	}
	now.PostgresTemplateDir = w.stack.PostgresTemplateDir // copy new databases from a template, so that initdb does not take CPU from the measured regions
	if _, err := now.Up(ctx, func(string, string) {}); err != nil {
		return fmt.Errorf("follow the changed topology.yaml: %w", err)
	}
	w.Topology, w.Processes, w.Databases = now.Topology(), now, now
	return w.connect()
}

// deleteStack stops a temporary cluster and deletes its data. It rereads the topology first, because regions may have been
// added or removed.
func (l *Lab) deleteStack(ctx context.Context, fresh *stack.Stack) error {
	now, err := stack.Open(l.tempClusterDir())
	if err != nil {
		return errors.Join(err, fresh.Clean(ctx, func(string, string) {}))
	}
	return now.Clean(ctx, func(string, string) {})
}

// connect opens a client for each region of the topology, and closes the clients of removed regions.
func (w *World) connect() error {
	urls := w.Topology.URLs()
	for name, c := range w.Regions {
		if urls[name] == "" {
			c.Close()
			delete(w.Regions, name)
		}
	}
	for _, r := range gen.RegionEndpoints(w.Topology) {
		if w.Regions[r.Name] != nil {
			continue
		}
		c, err := r.Client(requestTimeout)
		if err != nil {
			return err
		}
		w.Regions[r.Name] = c
	}
	return nil
}

func (w *World) disconnect() {
	for _, c := range w.Regions {
		c.Close()
	}
}

// StateDir returns the directory that holds the NATS stream files and process logs of the experiment's temporary
// cluster.
func (w *World) StateDir() string { return filepath.Join(w.tempClusterDir(), ".pangea") }
