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

// Exec builds the tool with the given import path into .task/bin, unless it is up to date, and replaces this process
// with it. The tool therefore inherits the arguments, environment, working directory and standard streams, and receives
// signals directly. Exec does not return.
func Exec(importPath string) {
	log.SetFlags(0)
	root, name := filepath.Dir(runGo("env", "GOMOD")), filepath.Base(importPath)
	program := filepath.Join(root, ".task", "bin", name)
	notice := time.AfterFunc(2*time.Second, func() { log.Printf("building the tool %s; the first build takes up to a minute", name) })
	// With -trimpath, the tool shares the compiled standard library with Pangea's own builds. `go tool` lacks that flag.
	runGo("-C", filepath.Join(root, "tools"), "build", "-trimpath", "-buildvcs=false", "-ldflags=-w", "-o", program, importPath)
	notice.Stop()
	log.Fatalf("run %s: %v", name, syscall.Exec(program, append([]string{program}, os.Args[1:]...), os.Environ()))
}

// runGo runs the go command and returns its output. It exits if the command fails or is interrupted.
func runGo(args ...string) string {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cmd := exec.CommandContext(ctx, "go", args...)
	// A go.work need not list the tools module, and the tool runs on this machine also during a cross-compilation.
	cmd.Env, cmd.Stderr = append(os.Environ(), "GOWORK=off", "GOOS=", "GOARCH="), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		log.Fatalf("build a tool of this checkout's tools/go.mod: %v", err)
	}
	return strings.TrimSpace(string(out))
}
