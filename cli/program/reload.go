package program

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/region/topology"
)

// WatchTopology reloads the topology file at each SIGHUP, until ctx ends. With -watch-topology it also reloads a
// changed file, once two reads a second apart agree. An invalid file is logged and ignored.
func WatchTopology(ctx context.Context, c *cli.Command, log *slog.Logger) *topology.ReloadFeed {
	signals, reloads := make(chan os.Signal, 1), &topology.ReloadFeed{Topologies: make(chan *topology.Topology)}
	signal.Notify(signals, syscall.SIGHUP)
	path := c.String("topology")
	var ticks <-chan time.Time
	var applied fileVersion
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && c.Bool("watch-topology") { // A pipe can be read only once.
		ticks = time.Tick(time.Second)
		applied, _ = readVersion(path) // The service reports an unreadable file.
	}
	go func() {
		defer signal.Stop(signals)
		for previous, handled := applied, applied; ; {
			signaled := false
			select {
			case <-ctx.Done():
				return
			case <-signals:
				signaled = true
			case <-ticks:
			}
			file, readErr := readVersion(path)
			if !signaled && (file != previous || file == handled) {
				previous = file
				continue
			}
			handled = file
			world, err := topology.Parse(path, []byte(file.text))
			if err := cmp.Or(readErr, err); err != nil {
				reloads.RecordRefusal(log, err)
				continue
			}
			if !signaled && file.needsSignal(applied, world) {
				reloads.RecordRefusal(log, errors.New("it has other regions or fewer settings: if that is intended, send SIGHUP"))
				continue
			}
			reloads.LastReloadRefused.Store(false)
			select {
			case <-ctx.Done():
				return
			case reloads.Topologies <- withNamedHosts(c, world):
				applied = file
			}
		}
	}()
	return reloads
}

// fileVersion is the content of a file, and its path after following symbolic links.
type fileVersion struct{ text, target string }

func readVersion(path string) (fileVersion, error) {
	target, _ := filepath.EvalSymlinks(path) // ReadFile fails for the same reasons.
	text, err := os.ReadFile(path)
	return fileVersion{string(text), target}, err
}

// needsSignal reports whether the change from old to v, which describes world, must wait for SIGHUP. The first half of
// a file can be valid YAML, and operators change regions in a set order. The swap of a symbolic link is atomic and
// deliberate, so it never waits.
func (v fileVersion) needsSignal(old fileVersion, world *topology.Topology) bool {
	was, err := topology.Parse(old.target, []byte(old.text))
	if err != nil || v.target != old.target || v == old {
		return false
	}
	sections := regexp.MustCompile(`(?m)^\w+:`).FindAllString(old.text, -1)
	lacksSection := slices.ContainsFunc(sections, func(key string) bool { return !strings.Contains("\n"+v.text, "\n"+key) })
	return lacksSection || strings.HasPrefix(old.text, v.text) || len(world.Indexes) < len(was.Indexes) ||
		!slices.Equal(world.RegionNames(), was.RegionNames())
}
