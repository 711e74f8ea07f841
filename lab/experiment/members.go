package experiment

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/local/stack"
)

// FreshTopology is the topology.yaml of a fresh world, for a Program.
const FreshTopology = ".pangea/bench/topology.yaml"

// freshRoot is where the stack of a fresh world is.
func (l *Lab) freshRoot() string { return below(l.Command, ".pangea/bench") }

// Change has something change the topology.yaml of a fresh world, which is in the root that it is given. It returns when
// all parts are in line with the file: new regions serve, and removed ones have ended.
func (w *World) Change(ctx context.Context, change func(root string) error) error {
	if err := change(w.freshRoot()); err != nil {
		return err
	}
	now, err := stack.Open(w.freshRoot())
	if err != nil {
		return err
	}
	now.Template = w.stack.Template // the machine of a new region would make its database
	if _, err := now.Up(ctx, func(string, string) {}); err != nil {
		return fmt.Errorf("follow the changed topology.yaml: %w", err)
	}
	w.Topology, w.Parts, w.Databases = now.Topology(), now, now
	return w.connect()
}

// clean deletes a fresh stack as it is now: its regions may be others than those that it was started with.
func (l *Lab) clean(ctx context.Context, fresh *stack.Stack) error {
	now, err := stack.Open(l.freshRoot())
	if err != nil {
		return errors.Join(err, fresh.Clean(ctx, func(string, string) {}))
	}
	return now.Clean(ctx, func(string, string) {})
}

// connect has a client for each region of the topology, and for no other.
func (w *World) connect() error {
	urls := w.Topology.URLs()
	for name, c := range w.Regions {
		if urls[name] == "" {
			c.Close()
			delete(w.Regions, name)
		}
	}
	for _, r := range gen.Regions(w.Topology) {
		if w.Regions[r.Name] != nil {
			continue
		}
		c, err := r.Client(timeout)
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

// State is the folder in which a fresh world has the streams of its regions, and the logs of its processes.
func (w *World) State() string { return filepath.Join(w.freshRoot(), ".pangea") }
