package topology

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Validate checks every section of the topology, and returns the errors joined into one.
func (t *Topology) Validate() error {
	known := map[string]bool{}
	for _, r := range t.Regions {
		known[r.Name] = true
	}
	return errors.Join(
		t.validateNames(),
		t.validateAddresses(),
		t.validateListenHosts(),
		t.NATS.validate(t.Regions),
		t.validateRTT(known),
		t.validateLinks(),
		t.Handles.validate(known),
		t.Retention.validate(),
		t.validateRelayClockAndRouterSections(known),
		t.validateCORSOrigins(),
		t.validateTrust(),
		validatePins(t.Pins, t.PinsToRemove, known),
	)
}

func (t *Topology) validateNames() error {
	if len(t.Regions) == 0 {
		return errors.New("no regions: write regions: [{name: us}, {name: eu}, {name: ap}], with names of your own")
	}
	seen := map[string]bool{}
	for _, r := range t.Regions {
		if !isValidName(r.Name) {
			return fmt.Errorf("region name %q: want 1 to 16 lower-case letters or digits, a letter first", r.Name)
		}
		if t.Witness != nil && r.Name == region.Witness {
			return fmt.Errorf("region %q: that is the name of the witness", r.Name)
		}
		if seen[r.Name] {
			return fmt.Errorf("region %q appears twice", r.Name)
		}
		seen[r.Name] = true
	}
	return nil
}

// isValidName reports whether s can be used in proxy names, stream names and version vectors.
func isValidName(s string) bool { return namePattern.MatchString(s) }

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9]{0,15}$`)

// validateRTT checks that every pair of regions has exactly one round-trip time.
func (t *Topology) validateRTT(knownRegions map[string]bool) error {
	for pair := range t.RTT {
		a, b, _ := strings.Cut(pair, "-")
		is := func(name string) bool { return knownRegions[name] || t.Witness != nil && name == region.Witness }
		if !is(a) || !is(b) || a == b {
			return fmt.Errorf("rtt: %q is not a pair of regions", pair)
		}
		if _, twice := t.RTT[b+"-"+a]; twice {
			return fmt.Errorf("rtt: %s-%s appears in both directions", min(a, b), max(a, b))
		}
	}
	for i, a := range t.Regions {
		for _, b := range t.Regions[i+1:] {
			if t.RoundTripTime(a.Name, b.Name) <= 0 {
				return fmt.Errorf("rtt: %s-%s is missing or not positive", a.Name, b.Name)
			}
		}
	}
	if t.Jitter < 0 {
		return fmt.Errorf("jitter is %v, want 0 or more", t.Jitter)
	}
	return nil
}

// minPeerAbsenceLimit is the lowest allowed value of retention.peer_age. It exceeds the timeout after which a peer
// counts as unreachable. Otherwise log retention for a merely slow peer would flap on and off.
const minPeerAbsenceLimit = 6 * time.Second

// minLogAge is the lower limit of Retention.LogAge. It leaves time for a few rounds of reports and garbage collection.
const minLogAge = 5 * time.Second

func (r Retention) validate() error {
	if r.MaxPeerAbsence <= 0 || r.MaxBytesPerPeer <= 0 || r.MaxStreamBytes <= 0 || r.MaxConflicts <= 0 || r.IdempotencyKeyTTL <= 0 {
		return errors.New("retention: peer_age, peer_bytes, stream_bytes, conflicts and idempotency must all be positive")
	}
	if r.MaxPeerAbsence < minPeerAbsenceLimit {
		return fmt.Errorf("retention: peer_age is %s, want at least %s: a peer that has not reported for 5 s may only be slow", r.MaxPeerAbsence, minPeerAbsenceLimit)
	}
	if r.LogAgeOrDefault() < minLogAge {
		return fmt.Errorf("retention: log_age is %s, want at least %s", r.LogAge, minLogAge)
	}
	return nil
}

// validateRelayClockAndRouterSections checks the sections relay, clock and router.
func (t *Topology) validateRelayClockAndRouterSections(knownRegions map[string]bool) error {
	var errs []error
	if t.Relay.Enabled && t.Relay.AfterUnreachableFor <= 0 {
		errs = append(errs, errors.New("relay.after must be positive (use relay.enabled: false to switch it off)"))
	}
	if m := t.Clock.Mode; m != "" && m != "hlc" && m != "wall" {
		errs = append(errs, fmt.Errorf("clock: mode is %q, want hlc or wall", m))
	}
	for name := range t.Clock.Skew {
		if !knownRegions[name] {
			errs = append(errs, fmt.Errorf("clock: skew of %q: there is no such region", name))
		}
	}
	if p := t.Router.Policy; p != "" && p != "static" && p != "measured" {
		errs = append(errs, fmt.Errorf("router: policy is %q, want static or measured", p))
	}
	return errors.Join(errs...)
}
