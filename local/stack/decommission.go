package stack

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region"
)

// ErrDecommissionIncomplete means that a removed region exited early, and may hold writes that no other region has.
var ErrDecommissionIncomplete = errors.New("it has ended before the others had its log")

// decommissionMarker starts the settings file of a region that is being decommissioned. A byte offset into the region's
// log file follows. Only a completion message after that offset counts.
const decommissionMarker = "leaving\n" + settingsSeparator

// processesRemovedFromTopology returns the processes that are no longer in topology.yaml but are still running or have not finished
// decommissioning.
func (s *Stack) processesRemovedFromTopology(pids map[string]int) []string {
	names := slices.Collect(maps.Keys(pids))
	files, _ := os.ReadDir(s.statePath("run")) // the directory does not exist before the first start
	for _, file := range files {
		processName, isSettings := strings.CutSuffix(file.Name(), settingsSuffix)
		if !isSettings || pids[processName] != 0 {
			continue
		}
		if text, err := os.ReadFile(s.settingsFile(processName)); err == nil && strings.HasPrefix(string(text), decommissionMarker) {
			names = append(names, processName)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(s.ProcessNames(), name) })
}

// stopRemovedProcesses stops the named processes, which are no longer in topology.yaml: first routers, then regions once their
// peers have all their writes, then the rest.
func (s *Stack) stopRemovedProcesses(ctx context.Context, names []string, report ProgressFunc) error {
	rank := func(name string) int {
		return slices.IndexFunc([]string{"router-", "region-", ""}, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	}
	slices.SortStableFunc(names, func(a, b string) int { return rank(a) - rank(b) })
	for _, name := range names {
		if strings.HasPrefix(name, "region-") {
			if err := s.decommission(ctx, name, report); err != nil {
				return err
			}
		}
		if err := s.stopOutdatedProcesses(ctx, []string{name}, report); err != nil {
			return err
		}
	}
	return nil
}

// decommission signals a removed region to replicate its remaining writes to its peers, and waits until it exits. It
// fails if the region runs an older build without this feature.
func (s *Stack) decommission(ctx context.Context, name string, report ProgressFunc) error {
	const remedy = "put it back into topology.yaml, run `pangea up`, and remove it then"
	if !s.Alive(name) {
		return s.confirmDecommissioned(name, remedy)
	}
	settings, err := os.ReadFile(s.settingsFile(name))
	if err != nil || !strings.Contains(string(settings), settingsSeparator) {
		return fmt.Errorf("%s was started by an older build, which cannot hand over its writes: %s", name, remedy)
	}
	for _, r := range s.topo.Regions {
		if processName := "region-" + r.Name; s.HasData(r.Name) && !s.Alive(processName) {
			return fmt.Errorf("%s does not run, and may lack writes of %s: %s", processName, name, remedy)
		}
	}
	// Mark the region as being decommissioned. This overwrites its saved settings, so Up restarts the region if it is
	// added back to topology.yaml.
	if !strings.HasPrefix(string(settings), decommissionMarker) {
		if err := os.WriteFile(s.settingsFile(name), fmt.Append([]byte(decommissionMarker), fileSize(s.LogFile(name))), 0o600); err != nil {
			return err
		}
	}
	for _, needed := range []string{"postgres-" + strings.TrimPrefix(name, "region-"), name} {
		if err := process.Resume(ctx, s.pidFile(needed)); err != nil { // a paused region or database could not hand over its writes
			return err
		}
	}
	report(name, "leaving: it ends when all others have its log")
	if err := process.Stop(ctx, s.pidFile(name), syscall.SIGHUP); err != nil {
		return errors.Join(fmt.Errorf("%s has not left yet: another region may lack entries of its log, see `pangea status`; `pangea up` goes on", name), err)
	}
	return s.confirmDecommissioned(name, remedy)
}

// confirmDecommissioned checks that a stopped region logged the completed handover of its writes, and then deletes its
// settings file. Otherwise it returns ErrDecommissionIncomplete.
func (s *Stack) confirmDecommissioned(name, remedy string) error {
	settings, err := os.ReadFile(s.settingsFile(name))
	asked, _ := strconv.ParseInt(strings.TrimPrefix(string(settings), decommissionMarker), 10, 64)
	said := ""
	if err == nil {
		said, err = readFromOffset(s.LogFile(name), asked)
	}
	if err != nil || !strings.Contains(said, region.DecommissionedMessage) {
		return errors.Join(fmt.Errorf("%s: %w: %s", name, ErrDecommissionIncomplete, remedy), err)
	}
	return os.Remove(s.settingsFile(name))
}

// readFromOffset returns up to 1 MiB of file, beginning at byte start.
func readFromOffset(file string, start int64) (string, error) {
	in, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer in.Close()
	text, err := io.ReadAll(io.NewSectionReader(in, start, 1<<20))
	return string(text), err
}
