package postgres

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// overridesMarker is the line in postgresql.conf below which OverrideSettings writes.
const overridesMarker = "\n# Until the next start.\n"

// OverrideSettings appends settings to postgresql.conf, replacing any earlier overrides. They take effect when the
// server reloads its configuration, and last until the next start.
func (c *Cluster) OverrideSettings(settings string) error {
	text, err := os.ReadFile(c.settingsFile())
	if errors.Is(err, os.ErrNotExist) && settings == "" {
		return nil // the cluster does not exist, so there are no overrides to remove
	}
	if err == nil {
		own, _, _ := strings.Cut(string(text), overridesMarker)
		err = os.WriteFile(c.settingsFile(), []byte(own+overridesMarker+settings), 0o600)
	}
	if err != nil {
		return fmt.Errorf("override settings: %w", err)
	}
	return nil
}

// HasOverrides reports whether postgresql.conf contains settings written by OverrideSettings.
func (c *Cluster) HasOverrides() bool {
	text, _ := os.ReadFile(c.settingsFile()) // a missing file has no overrides
	_, settings, _ := strings.Cut(string(text), overridesMarker)
	return settings != ""
}

func (c *Cluster) settingsFile() string { return filepath.Join(c.dir, "postgresql.conf") }
