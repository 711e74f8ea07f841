package stack

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/pangea-db/pangea/internal/textfile"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// ownTrust is the value of the key trust with which the credentials are state of the stack, and Clean deletes them.
const ownTrust = ".pangea"

var (
	trustLine    = regexp.MustCompile(`(?m)^trust:.*\n?`)
	insecureLine = regexp.MustCompile(`(?m)^insecure:.*\n?`)
)

// Secure has the topology.yaml of root ask for TLS and credentials, and admit nothing else. A directory that it names stays.
func Secure(root string) error {
	return rewrite(root, func(text []byte, world *topology.Topology) []byte {
		if world.Insecure {
			text = insecureLine.ReplaceAll(text, nil)
		}
		if world.Trust != "" {
			return text
		}
		if text = trustLine.ReplaceAll(text, nil); !bytes.HasSuffix(text, []byte("\n")) {
			text = append(text, lineEnd(text)...)
		}
		return fmt.Appendf(text, "trust: %s   # certificates and tokens; pangea clean takes this line out%s", ownTrust, lineEnd(text))
	})
}

// forgetTrust takes the key trust out of topology.yaml, if the credentials were among the state.
func (s *Stack) forgetTrust() error {
	if s.topo.Trust != ownTrust {
		return nil
	}
	return rewrite(s.root, func(text []byte, _ *topology.Topology) []byte { return trustLine.ReplaceAll(text, nil) })
}

// rewrite writes what change makes of the topology.yaml of root, unless that is no good.
func rewrite(root string, change func([]byte, *topology.Topology) []byte) error {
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
	if bytes.Equal(next, text) {
		return nil
	}
	if _, err := topology.Parse(file, next); err != nil {
		return fmt.Errorf("nothing was written: afterwards %w", err)
	}
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	return replace(file, func(to string) error { return os.WriteFile(to, next, info.Mode().Perm()) })
}

// MakeCredentials makes what the directory of a world with TLS lacks, and returns the files. It makes nothing if the
// authority's key is elsewhere.
func MakeCredentials(world *topology.Topology) (made []string, err error) {
	certificate, key := trust.AuthorityFile(world.TrustDir()), trust.AuthorityKeyFile(world.TrustDir())
	switch {
	case world.Trust == "", !missing(certificate) && missing(key):
		return nil, nil
	case missing(certificate) && !missing(key):
		return nil, fmt.Errorf("%s is there, and %s is not: copy the authority's certificate there, or delete the key to get a new authority", key, certificate)
	}
	return trust.Complete(world)
}

func missing(file string) bool {
	_, err := os.Stat(file)
	return errors.Is(err, os.ErrNotExist)
}

// security is what topology.yaml says of TLS.
type security struct {
	Trust    string `yaml:"trust"`
	Insecure bool   `yaml:"insecure"`
}

func securityOf(world *topology.Topology) security { return security{world.Trust, world.Insecure} }

// excludes reports whether parts with a take no connection of parts with b, which have no TLS.
func (a security) excludes(b security) bool { return a.Trust != "" && !a.Insecure && b.Trust == "" }

// withSecurity adds that to the fixed settings of a part, which stay as they are in a world without TLS.
func withSecurity(fixed any, world *topology.Topology) any {
	if world.Trust == "" {
		return fixed
	}
	return map[string]any{"at": fixed, "trust": world.Trust, "insecure": world.Insecure}
}
