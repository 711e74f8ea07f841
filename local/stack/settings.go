package stack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region/topology"
)

// processSettings is the subset of topology.yaml that one process depends on.
type processSettings struct {
	requiringRestart any               // settings whose change requires a restart
	reloadable       map[string]string // settings that the running process can reload; nil if it cannot reload
}

// settingsSeparator divides a process's settings file into the settings that require a restart and those that can be
// reloaded. Older builds, which cannot reload, do not write it.
const settingsSeparator = "---\n"

func (s processSettings) restartSettingsYAML() (string, error) {
	text, err := yaml.Marshal(s.requiringRestart)
	return string(text), err
}

func (s processSettings) encodeYAML() (string, error) {
	fixed, err := s.restartSettingsYAML()
	if err != nil || s.reloadable == nil {
		return fixed, err
	}
	reloadable, err := yaml.Marshal(s.reloadable)
	return fixed + settingsSeparator + string(reloadable), err
}

// regionSettings returns the settings that the process of region r depends on.
func regionSettings(r topology.Region, world topology.Topology) processSettings {
	needed := topologySubsetForPeering(world)
	needed.Indexes = world.Indexes
	return processSettings{world.StartupSettings(r.Name), topologyAsReloadableSetting(needed)}
}

// topologySubsetForPeering returns the subset of the topology that a region or witness needs to work with its peers.
func topologySubsetForPeering(world topology.Topology) topology.Topology {
	needed := topology.Topology{
		RTT: world.RTT, Links: world.Links, Handles: world.Handles, NATS: world.NATS, Generation: world.Generation, Witness: world.Witness, Origins: world.Origins, Pins: world.Pins, PinsToRemove: world.PinsToRemove,
	}
	for _, r := range world.Regions {
		needed.Regions = append(needed.Regions, topology.Region{Name: r.Name, HTTP: r.HTTP, NATS: r.NATS})
	}
	return needed
}

// routerSettings returns the settings that the router of region r depends on.
func routerSettings(r topology.Region, world topology.Topology) processSettings {
	needed := topology.Topology{RTT: world.RTT, Links: world.Links, Router: world.Router, Origins: world.Origins, Pins: world.Pins, PinsToRemove: world.PinsToRemove}
	for _, other := range world.Regions {
		needed.Regions = append(needed.Regions, topology.Region{Name: other.Name, Router: other.Router, HTTP: other.HTTP})
	}
	return processSettings{withTLSSettings(r.WithListenAddresses().Router, &world), topologyAsReloadableSetting(needed)}
}

// topologyAsReloadableSetting encodes the whole topology as one setting, so that any change to it triggers a reload.
func topologyAsReloadableSetting(world topology.Topology) map[string]string {
	text, err := yaml.Marshal(world)
	if err != nil {
		panic(err) // a topology parsed from YAML can always be encoded
	}
	return map[string]string{"world": string(text)}
}

// settingsChange describes how topology.yaml differs from the settings that a running process uses.
type settingsChange struct {
	needsRestart     bool
	incompatibleTLS  bool              // TLS is being switched on or off, so a rolling restart is impossible
	needsReload      bool              // the process can apply the change without a restart
	previousSettings map[string]string // the reloadable settings before the change
}

func (s *Stack) diffSettings(p processSpec) (c settingsChange, err error) {
	then, err := os.ReadFile(s.settingsFile(p.name))
	if errors.Is(err, os.ErrNotExist) { // an older build, which wrote no settings file, started the process
		return settingsChange{needsRestart: isNewerFile(s.topologyFile(), s.pidFile(p.name))}, nil
	}
	if err != nil {
		return c, fmt.Errorf("read what %s was started with: %w", p.name, err)
	}
	now, err := p.settings.encodeYAML()
	if err != nil || now == string(then) {
		return c, err
	}
	fixed, reloadable, canReload := strings.Cut(string(then), settingsSeparator)
	if same, _ := p.settings.restartSettingsYAML(); !canReload || fixed != same {
		var previous tlsSettings
		_ = yaml.Unmarshal([]byte(fixed), &previous) // on error, previous stays zero, which means no TLS
		now := tlsSettings{TrustDir: s.topo.TrustPath, Insecure: s.topo.Insecure}
		return settingsChange{needsRestart: true, incompatibleTLS: strings.HasPrefix(p.name, "region-") && (previous.rejectsConnectionsFrom(now) || now.rejectsConnectionsFrom(previous))}, nil
	}
	c.needsReload = true
	return c, yaml.Unmarshal([]byte(reloadable), &c.previousSettings)
}

func isNewerFile(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && x.ModTime().After(y.ModTime())
}

// saveSettings records the settings with which a process was started or reloaded, for diffSettings to compare later.
func (s *Stack) saveSettings(p processSpec) error {
	text, err := p.settings.encodeYAML()
	if err != nil {
		return err
	}
	return os.WriteFile(s.settingsFile(p.name), []byte(text), 0o600) // the settings may contain a password
}

const settingsSuffix = ".settings"

func (s *Stack) settingsFile(processName string) string {
	return s.statePath("run", processName+settingsSuffix)
}

// stopOutdatedProcesses stops the named processes, which were changed in or removed from topology.yaml, and reports the reason.
func (s *Stack) stopOutdatedProcesses(ctx context.Context, names []string, report ProgressFunc) error {
	for _, name := range names {
		switch {
		case !slices.Contains(s.ProcessNames(), name):
			report(name, "stopping: no longer in topology.yaml; its data is kept")
		case name == "toxiproxy":
			report(name, "restarting: topology.yaml has changed; link faults of chaos end")
		default:
			report(name, "restarting: topology.yaml has changed, or an older build started it")
		}
		if err := s.stopProcess(ctx, name, discardProgress); err != nil {
			return err
		}
	}
	return nil
}
