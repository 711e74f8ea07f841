package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
)

// topology keeps logs and answers for a short time only, so that an erasure is done in a minute.
const topology = "regions: [{name: us}, {name: eu}, {name: ap}]\nports: %d\nretention: {log_age: 30s, idempotency: 30s}\n"

// world runs Pangea on this machine. A real shop has no such part.
type world struct {
	root  string
	ports int
	mu    sync.Mutex
	cut   string // the region that is cut off, if any
}

// region has the addresses of a shop, and of what it uses.
type region struct{ Name, Shop, pangea, postgres string }

func (w *world) regions() (all []region) {
	for i, name := range []string{"us", "eu", "ap"} {
		at := func(port int) string { return fmt.Sprint("127.0.0.1:", port+i+w.ports) }
		all = append(all, region{name, at(8091), at(9101), at(6401)})
	}
	return all
}

// start has its ports 1,000 above the usual ones, so that the world runs beside that of `pangea up`.
func (w *world) start(ctx context.Context) error {
	file, text := filepath.Join(w.root, "topology.yaml"), fmt.Appendf(nil, topology, 1000+w.ports)
	if err := errors.Join(os.MkdirAll(w.root, 0o755), os.WriteFile(file, text, 0o644)); err != nil {
		return err
	}
	fmt.Println("Starting Pangea. The first build takes some minutes. Ctrl-C stops everything.")
	up := exec.CommandContext(ctx, "go", "run", "github.com/pangea-db/pangea/cmd/pangea", "--root", w.root, "up")
	up.Stderr = os.Stderr
	if err := up.Run(); err != nil {
		return fmt.Errorf("pangea up: %w", err)
	}
	return w.pangea("chaos", "heal")
}

func (w *world) pangea(args ...string) error {
	cmd := exec.Command(filepath.Join(w.root, ".pangea/bin/pangea"), append([]string{"--root", w.root}, args...)...)
	cmd.Stderr = os.Stderr
	return cmd.Run()
}

// flip is the switch. It mends all links, and then cuts those of this shop's region if the form says so.
func flip(_ context.Context, v *visit) (any, error) {
	w := v.world
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut = ""
	if err := w.pangea("chaos", "heal"); err != nil || v.form("cut") != "true" {
		return say("All regions are connected."), err
	}
	w.cut = v.Name
	return say("%s is cut off.", v.Name), w.pangea("chaos", "partition", v.Name)
}

func showWorld(_ context.Context, v *visit) (any, error) {
	v.world.mu.Lock()
	defer v.world.mu.Unlock()
	return object{"here": v.Name, "cut": v.world.cut, "regions": v.world.regions()}, nil
}
