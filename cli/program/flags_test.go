package program_test

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"log/slog"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/region/topology"
)

func TestServe_ReadsTheEnvironmentAndLogsJSON(t *testing.T) {
	defer log.SetOutput(log.Writer())
	t.Setenv("PANGEA_LOG_FORMAT", "json")
	t.Setenv("PANGEA_TOPOLOGY", "a\nb.yaml")
	t.Setenv("PANGEA_LOG_LEVEL", "error") // The flag wins.
	serve := func(_ context.Context, c *cli.Command, logger *slog.Logger, _ *topology.ReloadFeed) error {
		logger.Info(c.String("topology"), "delay", c.Duration("shutdown-delay"))
		log.Print("a library")
		return io.EOF
	}
	type line struct{ Level, Msg, Delay string }
	for delay, want := range map[string][]line{
		"3s":   {{"INFO", "a\nb.yaml", "3s"}, {"WARN", "a library", ""}, {"ERROR", "exiting", ""}},
		"soon": {{"ERROR", "exiting", ""}},
	} {
		t.Setenv("PANGEA_SHUTDOWN_DELAY", delay)
		root := program.WithUsageErrors(&cli.Command{Name: "pangea", Commands: []*cli.Command{{
			Name: "service", Flags: program.ServiceFlags(program.ShutdownDelayFlag()),
			Action: func(ctx context.Context, c *cli.Command) error { return program.Serve(ctx, c, serve) },
		}}})
		var out strings.Builder
		code := program.Run(root, []string{"pangea", "service", "-log-level", "info"}, &out, &out)
		var got []line
		for text := range strings.Lines(out.String()) {
			var l line
			if err := json.Unmarshal([]byte(text), &l); err != nil {
				t.Fatalf("%q: %v", text, err)
			}
			got = append(got, l)
		}
		if code != 1 || !slices.Equal(got, want) {
			t.Errorf("exit code %d and %q, want 1 and %q", code, got, want)
		}
	}
}

func TestServiceFlags_IgnoreEmptyVariables(t *testing.T) {
	t.Setenv("PANGEA_LOG_LEVEL", "")
	t.Setenv("PANGEA_WATCH_TOPOLOGY", "")
	c := &cli.Command{Name: "service", Flags: program.ServiceFlags(), Action: func(context.Context, *cli.Command) error { return nil }}
	if err := c.Run(t.Context(), []string{"service"}); err != nil || c.String("log-level") != "info" || !c.Bool("watch-topology") {
		t.Errorf("got level %q, watching %t and error %v, want the defaults", c.String("log-level"), c.Bool("watch-topology"), err)
	}
}

// If Serve does not catch the signal, it ends the test's process.
func TestServe_SurvivesSIGHUPDuringShutdown(t *testing.T) {
	defer log.SetOutput(log.Writer())
	ctx, terminate := context.WithCancel(t.Context())
	defer terminate()
	serve := func(context.Context, *cli.Command, *slog.Logger, *topology.ReloadFeed) error {
		terminate()
		for range 10 {
			time.Sleep(20 * time.Millisecond)
			if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
				t.Error(err)
			}
		}
		return nil
	}
	c := &cli.Command{
		Name: "service", Flags: program.ServiceFlags(), ErrWriter: io.Discard,
		Action: func(ctx context.Context, c *cli.Command) error { return program.Serve(ctx, c, serve) },
	}
	if err := c.Run(ctx, []string{"service"}); err != nil {
		t.Error(err)
	}
}
