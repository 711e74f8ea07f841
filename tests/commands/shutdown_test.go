package commands_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/internal/request"
)

// A region and a router stop while clients write. No write fails, and feeds end cleanly.
func TestShutdown_ClientsSeeNoError(t *testing.T) {
	t.Setenv("PANGEA_CLOCK", "sundial") // The stack does not pass a deployment's settings on.
	_, s := startWorld(t, t.Output())
	eu, _ := s.Topology().Region("eu")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 8}}
	defer client.CloseIdleConnections()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	until := func(done func() bool) {
		t.Helper()
		must(poll.Until(ctx, 10*time.Millisecond, func() (bool, error) { return done(), nil }))
	}
	write := func() *http.Response {
		resp, body, err := request.Request{Method: "POST", Path: "/counter/a/incr"}.Send(ctx, client, "http://"+eu.Router)
		if err != nil || resp.StatusCode != 200 {
			t.Errorf("a write has failed: %v %s", err, body)
			return &http.Response{Close: true}
		}
		return resp
	}
	awaitServedBy := func(name string) {
		t.Helper()
		until(func() bool { return t.Failed() || write().Header.Get("X-Served-By") == name })
	}
	start := func(program, address string, env ...string) *exec.Cmd {
		cmd, err := s.ProgramCommand(ctx, program)
		must(errors.Join(err, s.Kill(program+"-eu")))
		cmd.Env = append(append(cmd.Env, "PANGEA_REGION=eu"), env...)
		must(cmd.Start())
		t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
		until(func() bool { return probe.Ready(ctx, address) == nil })
		awaitServedBy("eu")
		return cmd
	}
	// Each client writes until the process has ended, or the router asks it to connect anew.
	stopUnderLoad := func(cmd *exec.Cmd, address string) {
		feed, err := request.Request{Method: "GET", Path: "/changes"}.Open(ctx, client, "http://"+address)
		must(err)
		defer feed.Body.Close()
		var clients sync.WaitGroup
		var ended atomic.Bool
		var writes atomic.Int64
		for range 4 {
			clients.Go(func() {
				for !ended.Load() && !write().Close && poll.Sleep(ctx, 5*time.Millisecond) {
					writes.Add(1)
				}
			})
		}
		until(func() bool { return t.Failed() || writes.Load() > 40 })
		must(cmd.Process.Signal(syscall.SIGTERM))
		_, err = io.Copy(io.Discard, feed.Body)
		if err = errors.Join(err, cmd.Wait()); err != nil || feed.StatusCode != 200 {
			t.Errorf("%s and its feed (%s) have ended with %v", cmd, feed.Status, err)
		}
		ended.Store(true)
		clients.Wait()
	}
	beginDelay := func(cmd *exec.Cmd, address string) {
		must(cmd.Process.Signal(syscall.SIGTERM))
		until(func() bool {
			err := probe.Ready(ctx, address)
			return err != nil && strings.Contains(err.Error(), "shutting down")
		})
	}
	dsn, err := s.DSN("eu")
	must(err)

	stopUnderLoad(start("region", eu.HTTP, "PANGEA_POSTGRES="+dsn), eu.HTTP)
	region := start("region", eu.HTTP, "PANGEA_POSTGRES="+dsn, "PANGEA_SHUTDOWN_DELAY=1h")
	stopUnderLoad(start("router", eu.Router), eu.Router)
	router := start("router", eu.Router, "PANGEA_SHUTDOWN_DELAY=1h")

	for _, step := range [][2]string{{"POST", "us"}, {"DELETE", "eu"}} { // A router follows drains that it was not sent.
		_, err := request.Fetch(ctx, client, step[0], "http://"+eu.HTTP, "/drain")
		must(err)
		awaitServedBy(step[1])
	}

	beginDelay(region, eu.HTTP)
	awaitServedBy("us")
	must(s.Kill("region-us"))
	client.CloseIdleConnections()
	must(probe.Get(ctx, "http://"+eu.Router+"/counter/a")) // A stopping region serves if no other does.
	until(func() bool {                                    // A write would have an unknown outcome until the router has given us up.
		_, status, _ := request.Request{Method: "GET", Path: "/router/status"}.Send(ctx, client, "http://"+eu.Router)
		return strings.Contains(string(status), `"current":"eu"`)
	})
	beginDelay(router, eu.Router)
	until(func() bool { return write().Close })
}
