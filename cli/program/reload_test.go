package program_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
)

// logged receives a value for each line of a log.
type logged chan string

func (l logged) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestWatchTopology_AppliesOnlyCompleteChanges(t *testing.T) {
	const one, two = "regions:\n- name: us\n", "regions:\n- name: us\n- name: eu\n"
	cases := map[string]struct {
		text             string
		swapped, applies bool
	}{
		"an edit":                  {two + "generation: 2\njitter: 1ms\n", false, true},
		"a swap without a region":  {one + "generation: 2\n", true, true},
		"an edit without a region": {one + "generation: 2\njitter: 1ms\n", false, false},
		"an edit that has stalled": {two + "generation: 2\n", false, false},
		"a copy that has stalled":  {two + "jitter: 1ms\ngeneration: 1", false, false},
		"an empty file":            {"", false, false},
		"an invalid swap":          {"regions: [", true, false},
	}
	var checks []func()
	for name, tc := range cases {
		dir, log := t.TempDir(), make(logged, 10)
		at := func(name string) string { return filepath.Join(dir, name) }
		write := func(version, text string) error { // as Kubernetes updates a ConfigMap
			return errors.Join(os.MkdirAll(at(version), 0o700), os.WriteFile(at(version+"/t.yaml"), []byte(text), 0o600),
				os.Symlink(version, at("..next")), os.Rename(at("..next"), at("..data")))
		}
		c := &cli.Command{Flags: program.ServiceFlags(), Action: func(context.Context, *cli.Command) error { return nil }}
		if err := errors.Join(write("a", two+"jitter: 1ms\ngeneration: 12\n"), os.Symlink("..data/t.yaml", at("t.yaml")),
			c.Run(t.Context(), []string{"service", "-topology", at("t.yaml")})); err != nil {
			t.Fatal(err)
		}
		reloads := program.WatchTopology(t.Context(), c, slog.New(slog.NewTextHandler(log, nil)))
		if err := write(map[bool]string{false: "a", true: "b"}[tc.swapped], tc.text); err != nil {
			t.Fatal(err)
		}
		checks = append(checks, func() {
			select {
			case world := <-reloads.Topologies:
				if !tc.applies || world.Generation != 2 {
					t.Errorf("%s is applied, with generation %d", name, world.Generation)
				}
			case line := <-log:
				if tc.applies {
					t.Errorf("%s is not applied: %s", name, line)
				}
			case <-time.After(time.Minute):
				t.Errorf("%s is not noticed", name)
			}
		})
	}
	for _, check := range checks { // All cases wait at the same time.
		check()
	}
}
