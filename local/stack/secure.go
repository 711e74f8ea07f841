package stack

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/pangea-db/pangea/internal/textfile"
	"github.com/pangea-db/pangea/region/topology"
)

// localTrustDir is the credentials directory that EnableTLS writes to topology.yaml. It is the stack's state directory,
// so Clean deletes the credentials too.
const localTrustDir = ".pangea"

var (
	trustLinePattern    = regexp.MustCompile(`(?m)^trust:.*\n?`)
	insecureLinePattern = regexp.MustCompile(`(?m)^insecure:.*\n?`)
)

// EnableTLS edits the topology.yaml in root to require TLS and credentials. It keeps an already configured trust
// directory.
func EnableTLS(root string) error {
	return rewriteTopology(root, func(text []byte, world *topology.Topology) []byte {
		if world.Insecure {
			text = insecureLinePattern.ReplaceAll(text, nil)
		}
		if world.TrustPath != "" {
			return text
		}
		if text = trustLinePattern.ReplaceAll(text, nil); !bytes.HasSuffix(text, []byte("\n")) {
			text = append(text, lineEnding(text)...)
		}
		return fmt.Appendf(text, "trust: %s   # certificates and tokens; pangea clean takes this line out%s", localTrustDir, lineEnding(text))
	})
}

// removeTrustDirFromTopology removes the "trust" key from topology.yaml if its value is localTrustDir.
func (s *Stack) removeTrustDirFromTopology() error {
	if s.topo.TrustPath != localTrustDir {
		return nil
	}
	return rewriteTopology(s.rootDir, func(text []byte, _ *topology.Topology) []byte { return trustLinePattern.ReplaceAll(text, nil) })
}

// rewriteTopology edits the topology.yaml in root with the given function. It writes nothing if the result is invalid,
// or if any of the check functions rejects it.
func rewriteTopology(root string, change func([]byte, *topology.Topology) []byte, checks ...func(before, after *topology.Topology) error) error {
	file := filepath.Join(root, "topology.yaml")
	text, err := textfile.Read(file)
	if err != nil {
		return err
	}
	world, err := topology.Parse(file, text)
	if err != nil {
		return err
	}
	next := change(text, world)
	after, err := topology.Parse(file, next)
	if err != nil {
		return fmt.Errorf("nothing was written: afterwards %w", err)
	}
	for _, check := range checks {
		if err := check(world, after); err != nil {
			return err
		}
	}
	info, err := os.Stat(file)
	if err != nil || bytes.Equal(next, text) {
		return err
	}
	return replaceAtomically(file, func(to string) error { return os.WriteFile(to, next, info.Mode().Perm()) })
}

// tlsSettings holds the settings of topology.yaml that control TLS.
type tlsSettings struct {
	TrustDir string `yaml:"trust"`
	Insecure bool   `yaml:"insecure"`
}

// rejectsConnectionsFrom reports whether settings a require TLS while settings b have none.
func (a tlsSettings) rejectsConnectionsFrom(b tlsSettings) bool {
	return a.TrustDir != "" && !a.Insecure && b.TrustDir == ""
}

// withTLSSettings adds the topology's TLS settings, if any, to restartSettings.
func withTLSSettings(restartSettings any, world *topology.Topology) any {
	if world.TrustPath == "" {
		return restartSettings
	}
	return map[string]any{"at": restartSettings, "trust": world.TrustPath, "insecure": world.Insecure}
}
