// Command shop is an example application, not a stable API. It starts three Pangea regions, and a web shop in each.
// docs/tutorial.md explains it step by step.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

func main() {
	w := &world{}
	flag.StringVar(&w.root, "root", ".shop", "keep the world in this `folder`")
	flag.IntVar(&w.ports, "ports", 0, "add `N` to every port")
	login := flag.Duration("login", 30*time.Minute, "end a login after this `time` without an action")
	flag.Parse()
	if err := run(w, *login); err != nil {
		log.Fatal(err)
	}
}

func run(w *world, login time.Duration) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	listeners := map[region]net.Listener{} // listen first, so that a second instance fails before it touches the running regions
	for _, r := range w.regions() {
		if listeners[r], err = net.Listen("tcp", r.Shop); err != nil {
			return fmt.Errorf("%w: end what runs there, or add -ports 500 -root .shop/second", err)
		}
	}
	defer w.pangea("down") // the command prints its own errors
	if err := w.start(ctx); err != nil {
		return err
	}
	for _, r := range w.regions() {
		s, err := open(ctx, w, r, login)
		if err != nil {
			return fmt.Errorf("open the shop in %s: %w", r.Name, err)
		}
		server := &http.Server{Handler: s.routes(), ReadHeaderTimeout: 10 * time.Second}
		go func() { log.Print(server.Serve(listeners[r])) }()
		fmt.Printf("The shop in %s is at http://%s\n", r.Name, r.Shop)
	}
	<-ctx.Done()
	return nil
}

// topology retains logs and idempotency keys only briefly, so that an erasure completes within a minute.
const topology = "regions: [{name: us}, {name: eu}, {name: ap}]\nports: %d\nretention: {log_age: 30s, idempotency: 30s}\n" +
	"indexes: {accounts_by_name: {class: prefs, prefix: account/, by: [name]}}\n"

// world runs a Pangea deployment on this machine for the demo. A real application does not need it.
type world struct {
	root  string
	ports int
	mu    sync.Mutex
	cut   string // the region that is cut off, if any
}

// region holds the addresses of one region's shop, Pangea server and Postgres.
type region struct{ Name, Shop, pangea, postgres string }

func (w *world) regions() (all []region) {
	for i, name := range []string{"us", "eu", "ap"} {
		at := func(port int) string { return fmt.Sprint("127.0.0.1:", port+i+w.ports) }
		all = append(all, region{name, at(8091), at(9101), at(6401)})
	}
	return all
}

// start starts the regions on ports 1,000 above the defaults, so that they can run beside those of `pangea up`.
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

// setPartition heals all links, and then cuts off this shop's region if the form asks for that.
func setPartition(_ context.Context, v *visit) (any, error) {
	w := v.world
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut = ""
	if err := w.pangea("chaos", "heal"); err != nil || v.form("cut") != "true" {
		return message("All regions are connected."), err
	}
	w.cut = v.Name
	return message("%s is cut off.", v.Name), w.pangea("chaos", "partition", v.Name)
}

func showWorld(_ context.Context, v *visit) (any, error) {
	v.world.mu.Lock()
	defer v.world.mu.Unlock()
	return object{"here": v.Name, "cut": v.world.cut, "regions": v.world.regions()}, nil
}
