package stack

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/cli/status"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// removeSandboxScript stops the stack in the folder $1, if it was started, and deletes the folder.
const removeSandboxScript = `"$1/.pangea/bin/pangea" --root "$1" clean; rm -rf "$1"`

// addressSetting matches a loopback address at the end of a line of YAML.
var addressSetting = regexp.MustCompile(`(?m)127\.0\.0\.1:\d+$`)

// WithSandbox starts world on free ports in a temporary folder, and calls do when it is ready. The processes and the
// folder are removed when do returns, or when this process is killed.
func WithSandbox(ctx context.Context, world *topology.Topology, do func(root string, s *Stack) error) (err error) {
	text, err := yaml.Marshal(world)
	if err != nil {
		return err
	}
	for _, address := range addressSetting.FindAll(text, -1) {
		port, err := reservePort(ctx)
		if err != nil {
			return err
		}
		defer port.Close()
		text = bytes.Replace(text, fmt.Appendf(nil, "%s\n", address), fmt.Appendln(nil, port.LocalAddr()), 1)
	}
	root, err := os.MkdirTemp("", "pangea-sandbox-")
	if err != nil {
		return err
	}
	remove, err := process.RunAtExit(removeSandboxScript, root)
	if err != nil {
		return errors.Join(err, os.Remove(root))
	}
	defer func() { err = errors.Join(err, remove()) }()
	// Postgres may run as another user, who must be able to enter the folder.
	if err := errors.Join(os.Chmod(root, 0o755), os.WriteFile(filepath.Join(root, "topology.yaml"), text, 0o644)); err != nil {
		return err
	}
	s, err := Open(root)
	if err == nil {
		_, err = s.Up(ctx, discardProgress)
	}
	if err == nil {
		err = s.waitForHandlesAndIndexes(ctx)
	}
	if err != nil {
		return err
	}
	return do(s.rootDir, s)
}

// reservePort finds a free TCP port above the default ports and below the ephemeral ones. It returns a UDP socket with
// the same number, which keeps other sandboxes off the port even while its server is down.
func reservePort(ctx context.Context) (net.PacketConn, error) {
	const first, count = 22_000, 6_000
	for _, i := range rand.Perm(count) {
		address := fmt.Sprintf("127.0.0.1:%d", first+i)
		if port, err := net.ListenPacket("udp", address); err == nil {
			if process.CheckAddressFree(ctx, address) == nil {
				return port, nil
			}
			port.Close()
		}
	}
	return nil, fmt.Errorf("no port from %d to %d is free: stop some sandboxes", first, first+count-1)
}

// waitForHandlesAndIndexes waits up to a minute until every region accepts claims, and queries of all indexes.
func (s *Stack) waitForHandlesAndIndexes(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err := poll.Until(ctx, 50*time.Millisecond, func() (bool, error) {
		ready := 0
		for _, p := range status.Fetch(ctx, s.topo) {
			ready += len(slices.DeleteFunc(p.Indexes, func(ix region.IndexStatus) bool { return ix.State != region.IndexReady }))
		}
		return ready == len(s.topo.Regions)*len(s.topo.Indexes) && s.checkHandleLeadersElected(ctx) == nil, nil
	})
	if err != nil {
		return fmt.Errorf("wait for the owners of handles and for the indexes: %w", err)
	}
	return nil
}
