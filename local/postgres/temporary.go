package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/pangea-db/pangea/local/process"
)

// StartTemporary starts a throwaway Postgres cluster below parent, which the Postgres user must be able to enter. An
// empty parent means the system's temporary directory. Close deletes the cluster.
func StartTemporary(ctx context.Context, parent string) (*Cluster, error) {
	bin, err := FindBinaries(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: `pangea postgres` installs it", err)
	}
	dir, err := os.MkdirTemp(parent, "pangea-postgres-")
	if err != nil {
		return nil, fmt.Errorf("make temporary cluster: %w", err)
	}
	c, err := startTemporary(ctx, dir, bin)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("temporary cluster: %w", err), os.RemoveAll(dir))
	}
	return c, nil
}

func startTemporary(ctx context.Context, dir string, bin Binaries) (*Cluster, error) {
	if err := os.Chmod(dir, 0o755); err != nil {
		return nil, err
	}
	dataRoot, err := PrepareDataRoot(ctx, filepath.Join(dir, "home"), func(string) {})
	if err != nil {
		return nil, err
	}
	lifetime, releaseAddress := context.WithCancel(context.Background())
	address, err := process.ReserveAddress(lifetime)
	c := New(filepath.Join(dataRoot, "data"), address, bin)
	c.maxConnections, c.releaseAddress = 400, releaseAddress
	if err == nil {
		c.removeTemporaryCluster, err = process.RunAtExit(cleanupScript, dir, dataRoot, c.socketDir())
	}
	if err != nil {
		releaseAddress()
		return nil, err
	}
	if err := c.Start(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Close ends a temporary cluster, and deletes it with all its data.
func (c *Cluster) Close() error {
	defer c.releaseAddress()
	// SIGQUIT stops the server without a checkpoint. SIGKILL would leak shared memory segments.
	stopped := process.Stop(context.Background(), c.pidFile(), syscall.SIGQUIT)
	return errors.Join(stopped, os.RemoveAll(c.pidFile()), c.removeTemporaryCluster())
}

// cleanupScript deletes a temporary cluster. It first stops the postmaster, if there is still a pid file. Its arguments
// are the temporary directory, the data root and the socket directory.
const cleanupScript = `
if [ -s "$2/data.pid" ] && kill -QUIT "$(cat "$2/data.pid")" 2>/dev/null; then
	while [ -e "$2/data/postmaster.pid" ] && [ $((n += 1)) -lt 200 ]; do sleep 0.05; done
fi
rm -rf "$2" "$2.owner" "$1" "$3"`
