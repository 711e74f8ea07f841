package program_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// serveWithPprof runs a service with -pprof that calls during and then ends.
func serveWithPprof(t *testing.T, address string, during func()) error {
	service := func(context.Context, *cli.Command, *slog.Logger, *topology.ReloadFeed) error {
		during()
		return nil
	}
	c := &cli.Command{
		ErrWriter: io.Discard,
		Flags:     []cli.Flag{program.PprofFlag(), &cli.StringFlag{Name: "log-level", Value: "error"}},
		Action:    func(ctx context.Context, c *cli.Command) error { return program.Serve(ctx, c, service) },
	}
	return c.Run(t.Context(), []string{"service", "--pprof", address})
}

func TestPprof_ServesProfilesWhileTheServiceRuns(t *testing.T) {
	address := porttest.Address(t)
	get := func(path string) error { return probe.Get(t.Context(), "http://"+address+"/debug/pprof/"+path) }
	err := serveWithPprof(t, address, func() {
		for path, served := range map[string]bool{"heap": true, "trace?seconds=0.01": true, "cmdline": false} {
			if err := get(path); (err == nil) != served {
				t.Errorf("%s: got %v, want served = %t", path, err, served)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if get("heap") == nil {
		t.Error("profiles are served after the service has ended")
	}
}

func TestPprof_RefusesABadOrBusyAddress(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	for address, want := range map[string]string{"6060": "missing port", busy.Addr().String(): "already in use"} {
		err := serveWithPprof(t, address, func() { t.Errorf("%s: the service started", address) })
		if err == nil || !strings.Contains(err.Error(), "-pprof") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with -pprof and %q", address, err, want)
		}
	}
}
