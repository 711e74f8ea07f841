// Command shop is an example application, not a stable API. It starts three Pangea regions, and a web shop in each.
// docs/tutorial.md explains it step by step.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	w := &world{}
	flag.StringVar(&w.root, "root", ".shop", "keep the world in this `folder`")
	flag.IntVar(&w.ports, "ports", 0, "add `N` to every port")
	login := flag.Duration("login", 30*time.Minute, "end a login after this `time`")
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
