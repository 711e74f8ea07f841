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

// settings is what of topology.yaml a part runs with.
type settings struct {
	fixed   any               // a change of it restarts the part
	follows map[string]string // the part applies a change of these while it runs; nil if it cannot
}

// apart is between fixed and follows in a file. Builds that restart a part after each change write no such line.
const apart = "---\n"

func (s settings) fixedText() (string, error) {
	text, err := yaml.Marshal(s.fixed)
	return string(text), err
}

func (s settings) text() (string, error) {
	fixed, err := s.fixedText()
	if err != nil || s.follows == nil {
		return fixed, err
	}
	follows, err := yaml.Marshal(s.follows)
	return fixed + apart + string(follows), err
}

// regionSettings are those of a region's process.
func regionSettings(r topology.Region, world topology.Topology) settings {
	return settings{world.Fixed(r.Name), whole(others(world))}
}

// others is what a region or the witness has to know of all.
func others(world topology.Topology) topology.Topology {
	needed := topology.Topology{
		RTT: world.RTT, Links: world.Links, Handles: world.Handles, NATS: world.NATS, Generation: world.Generation, Witness: world.Witness, Origins: world.Origins, Pins: world.Pins, Unpin: world.Unpin,
	}
	for _, r := range world.Regions {
		needed.Regions = append(needed.Regions, topology.Region{Name: r.Name, HTTP: r.HTTP, NATS: r.NATS})
	}
	return needed
}

// routerSettings are those of a router.
func routerSettings(r topology.Region, world topology.Topology) settings {
	needed := topology.Topology{RTT: world.RTT, Links: world.Links, Router: world.Router, Origins: world.Origins, Pins: world.Pins, Unpin: world.Unpin}
	for _, other := range world.Regions {
		needed.Regions = append(needed.Regions, topology.Region{Name: other.Name, Router: other.Router, HTTP: other.HTTP})
	}
	return settings{withSecurity(r.Here().Router, &world), whole(needed)}
}

// whole are settings that a part applies together.
func whole(world topology.Topology) map[string]string {
	text, err := yaml.Marshal(world)
	if err != nil {
		panic(err) // it was read from YAML
	}
	return map[string]string{"world": string(text)}
}

// change is how the settings of a live part differ from those that it was started with, or has applied since.
type change struct {
	restart bool
	alone   bool              // it and the parts that have restarted cannot talk, as only one side has TLS
	follow  bool              // without a restart
	was     map[string]string // what it follows
}

func (s *Stack) changed(p part) (c change, err error) {
	then, err := os.ReadFile(s.settingsFile(p.name))
	if errors.Is(err, os.ErrNotExist) { // an older build started it
		return change{restart: newer(s.topologyFile(), s.pidFile(p.name))}, nil
	}
	if err != nil {
		return c, fmt.Errorf("read what %s was started with: %w", p.name, err)
	}
	now, err := p.settings.text()
	if err != nil || now == string(then) {
		return c, err
	}
	fixed, follows, able := strings.Cut(string(then), apart)
	if same, _ := p.settings.fixedText(); !able || fixed != same {
		var was security
		_ = yaml.Unmarshal([]byte(fixed), &was) // settings that are no mapping have none
		now := securityOf(s.topo)
		return change{restart: true, alone: strings.HasPrefix(p.name, "region-") && (was.excludes(now) || now.excludes(was))}, nil
	}
	c.follow = true
	return c, yaml.Unmarshal([]byte(follows), &c.was)
}

func newer(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && x.ModTime().After(y.ModTime())
}

// keepSettings writes down the settings of a part that starts, or has taken them up, for changed.
func (s *Stack) keepSettings(p part) error {
	text, err := p.settings.text()
	if err != nil {
		return err
	}
	return os.WriteFile(s.settingsFile(p.name), []byte(text), 0o600) // a password may be in it
}

const settingsSuffix = ".settings"

func (s *Stack) settingsFile(part string) string { return s.state("run", part+settingsSuffix) }

// endAll ends live parts that topology.yaml does not describe as they run.
func (s *Stack) endAll(ctx context.Context, names []string, report Report) error {
	for _, name := range names {
		switch {
		case !slices.Contains(s.PartNames(), name):
			report(name, "stopping: no longer in topology.yaml; its data is kept")
		case name == "toxiproxy":
			report(name, "restarting: topology.yaml has changed; link faults of chaos end")
		default:
			report(name, "restarting: topology.yaml has changed, or an older build started it")
		}
		if err := s.end(ctx, name, silent); err != nil {
			return err
		}
	}
	return nil
}
