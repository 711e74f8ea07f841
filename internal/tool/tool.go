// Package tool launches the development tools whose versions tools/go.mod pins.
//
// The tools have their own module so that applications which import the client do not inherit their dependencies. The
// main go.mod lists the launchers in the subfolders instead, so `go tool task` works in any directory of a checkout.
package tool

import (
	"context"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// Exec builds the named tool, unless it is cached, and replaces this process with it. The tool therefore inherits the
// arguments, environment, working directory and standard streams, and receives signals directly. Exec does not return.
func Exec(name string) {
	log.SetFlags(0)
	notice := time.AfterFunc(5*time.Second, func() { log.Printf("building %s; the first build can take minutes", name) })
	module := filepath.Join(filepath.Dir(runGo("env", "GOMOD")), "tools")
	path := runGo("-C", module, "tool", "-n", name)
	notice.Stop()
	log.Fatalf("run %s: %v", name, syscall.Exec(path, append([]string{path}, os.Args[1:]...), os.Environ()))
}

// runGo runs the go command and returns its output. It exits if the command fails or is interrupted.
func runGo(args ...string) string {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "GOWORK=off"), os.Stderr // a go.work need not list the tools module
	out, err := cmd.Output()
	if err != nil {
		log.Fatalf("build a tool of this checkout's tools/go.mod: %v", err)
	}
	return strings.TrimSpace(string(out))
}
