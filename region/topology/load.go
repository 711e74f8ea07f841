package topology

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/internal/textfile"
)

// Load reads and validates the file at path, with defaults for what it leaves out.
func Load(path string) (*Topology, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read topology: %w", err)
	}
	return Parse(path, text)
}

// Parse is like Load, but takes the file's content. It uses path for error messages and relative paths.
func Parse(path string, content []byte) (*Topology, error) {
	text, err := textfile.Decode(content)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	t := &Topology{}
	if err := decode(text, t); err != nil {
		// Omit the source excerpt, which may contain a password, and Go's field names, which differ from the keys.
		reason := regexp.MustCompile(`Go struct field \S+`).ReplaceAllString(yaml.FormatError(err, false, false), "a setting")
		return nil, fmt.Errorf("parse %s: %s", path, reason)
	}
	if t.Validate() != nil { // Apply defaults only if the file is incomplete without them.
		t, err = decodeWithDefaults(text)
	}
	if err == nil {
		err = t.applyPortOffset()
	}
	if err == nil {
		err = t.dropRemovedRegions()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	t.setEmptyMapsToNil()
	if t.TrustPath != "" && !filepath.IsAbs(t.TrustPath) {
		t.ConfigDir = filepath.Dir(path)
	}
	return t, nil
}

// decodeWithDefaults decodes text on top of the defaults, so that explicit zero and false values are preserved. It then
// adds the defaults that depend on the regions, and validates the result.
func decodeWithDefaults(text []byte) (*Topology, error) {
	t := defaults()
	if err := decode(text, t); err != nil {
		return nil, err
	}
	if err := t.validateNames(); err != nil {
		return nil, err
	}
	t.fillDefaultWitnessAddresses()
	linked := t.needsDefaultLinkProxies()
	if err := t.fillDefaultAddresses(); err != nil {
		return nil, err
	}
	if linked {
		t.fillDefaultLinkProxies()
	}
	t.fillDefaultRTTs()
	t.fillDefaultShardOwners()
	return t, t.Validate()
}

// setEmptyMapsToNil replaces empty maps with nil, so that a Topology remains deeply equal when it is written and
// loaded again.
func (t *Topology) setEmptyMapsToNil() {
	setNilIfEmpty(&t.RTT)
	setNilIfEmpty(&t.Links.Listeners)
	setNilIfEmpty(&t.Clock.Skew)
	setNilIfEmpty(&t.Pins)
	setNilIfEmpty(&t.PinsToRemove)
	setNilIfEmpty(&t.NATS.URL)
	setNilIfEmpty(&t.NATS.Credentials)
	if len(t.Origins) == 0 {
		t.Origins = nil
	}
}

func setNilIfEmpty[M ~map[string]V, V any](m *M) {
	if len(*m) == 0 {
		*m = nil
	}
}
