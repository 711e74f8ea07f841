package stack

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/pangea-db/pangea/region/topology"
)

// InitTopology writes a default topology.yaml to root if there is none. A non-zero portOffset shifts all port numbers,
// even in an existing file. InitTopology reports whether it wrote the file.
func InitTopology(root string, portOffset int) (written bool, err error) {
	file, mode := filepath.Join(root, "topology.yaml"), os.FileMode(0o644)
	if info, err := os.Stat(file); err == nil {
		mode = info.Mode().Perm() // keep the mode, because the file may contain a password
	}
	text, err := os.ReadFile(file)
	switch {
	case errors.Is(err, os.ErrNotExist):
		text = topology.StarterFile(portOffset)
	case err != nil:
		return false, err
	case portOffset == 0:
		return false, nil
	default:
		text = withPortOffset(text, portOffset)
	}
	if _, err := topology.Parse(file, text); err != nil {
		return false, fmt.Errorf("%w: nothing was written", err)
	}
	// Replace the file atomically, because a concurrent `pangea up` may be reading it.
	if err := replaceAtomically(file, func(next string) error { return os.WriteFile(next, text, mode) }); err != nil {
		return false, fmt.Errorf("write the topology: %w", err)
	}
	return true, nil
}

var portsLinePattern = regexp.MustCompile(`(?m)^ports:.*$`)

// withPortOffset returns the text of a topology.yaml with its "ports" key set, and everything else unchanged.
func withPortOffset(text []byte, portOffset int) []byte {
	line := fmt.Appendf(nil, "ports: %d   # added to every port on this machine", portOffset)
	if portsLinePattern.Match(text) {
		return portsLinePattern.ReplaceAll(text, line)
	}
	return fmt.Appendf(text, "\n%s\n", line)
}
