package postgres

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/local/process"
)

// User is the superuser of every cluster, and the name of its first database.
const User = "pangea"

// Cluster is a data directory and the postmaster that may run on it. Its pid file, log and socket
// are beside the directory.
type Cluster struct {
	dir                    string
	host, port             string
	maxConnections         int
	bin                    Binaries
	parentDirAccess        dirAccessMethod // how Postgres reaches the data directory's parent; set by PrepareStart
	templateDataDir        string          // optional data directory that Init copies instead of running initdb
	removeTemporaryCluster func() error    // deletes a temporary cluster; nil for other clusters
	releaseAddress         func()          // ends the reservation of a temporary cluster's address
}

// New returns a Postgres cluster with the given data directory and listen address. It performs no I/O. dir must be
// inside a directory returned by ResolveDataRoot. bin is needed only to start the cluster.
func New(dir, address string, bin Binaries) *Cluster {
	host, port, _ := net.SplitHostPort(address) // with an invalid address, the server logs an error and exits
	return &Cluster{dir: dir, host: host, port: port, maxConnections: 60, bin: bin}
}

// DSN returns the connection string for database, over the cluster's Unix socket.
func (c *Cluster) DSN(database string) string {
	return fmt.Sprintf("host=%s port=%s user=%s dbname=%s sslmode=disable", c.socketDir(), c.port, User, database)
}

func (c *Cluster) Dir() string { return c.dir }

// SetTemplate makes Init copy a template data directory instead of running initdb. The template is created on first
// use. All clusters copied from one template share a Postgres system identifier.
func (c *Cluster) SetTemplate(template string) {
	if template != "" {
		c.templateDataDir = fmt.Sprintf("%s-%d", template, c.bin.Version)
	}
}

func (c *Cluster) pidFile() string { return c.dir + ".pid" }
func (c *Cluster) logFile() string { return c.dir + ".log" }

// Init creates the data directory with an empty database "pangea", unless it exists. It can be retried after an
// interruption.
func (c *Cluster) Init(ctx context.Context) error {
	written, err := os.ReadFile(filepath.Join(c.dir, "PG_VERSION"))
	if err == nil {
		return c.checkVersion(strings.TrimSpace(string(written)))
	}
	fresh := c.dir + ".new"
	if err := errors.Join(os.RemoveAll(c.dir), os.RemoveAll(fresh)); err != nil {
		return fmt.Errorf("make data directory: %w", err)
	}
	if _, missing := os.Stat(c.templateDataDir); c.templateDataDir != "" && missing == nil {
		err = c.copyTemplate(ctx, fresh)
	} else {
		err = c.createDataDir(ctx, fresh)
	}
	if err != nil {
		return err
	}
	return os.Rename(fresh, c.dir)
}

// createDataDir initializes a data directory in dir, and saves a copy as the template if one is configured.
func (c *Cluster) createDataDir(ctx context.Context, dir string) error {
	if err := c.bin.runAs.makeOwnedDir(dir); err != nil {
		return fmt.Errorf("make data directory: %w", err)
	}
	// Use small WAL segments, because commits wait while a segment is created: 3 ms for 1 MB, against 40 ms for the
	// default of 16 MB.
	if err := process.Run(c.programCommand(ctx, "initdb", "-D", c.parentDirAccess.pathForChildProcess(dir), "-U", User, "-E", "UTF8", "--locale=C", "--auth=trust", "--wal-segsize=1")); err != nil {
		return err
	}
	create := c.programCommand(ctx, "postgres", "--single", "-D", c.parentDirAccess.pathForChildProcess(dir), "postgres")
	create.Stdin = strings.NewReader("CREATE DATABASE " + User + "\n")
	if err := process.Run(create); err != nil || c.templateDataDir == "" {
		return err
	}
	next := c.templateDataDir + "." + c.port // a unique name, because other clusters may create the template concurrently
	if err := errors.Join(os.RemoveAll(next), copyTree(ctx, dir, next)); err != nil {
		return err
	}
	if os.Rename(next, c.templateDataDir) != nil { // another cluster created the template first
		return os.RemoveAll(next)
	}
	return nil
}

// copyTemplate copies the template to dir and syncs it to disk, as initdb does. Otherwise a crash could lose files, and
// commits would wait for the kernel's writeback.
func (c *Cluster) copyTemplate(ctx context.Context, dir string) error {
	if err := copyTree(ctx, c.templateDataDir, dir); err != nil {
		return err
	}
	return process.Run(c.programCommand(ctx, "initdb", "--sync-only", "-D", c.parentDirAccess.pathForChildProcess(dir)))
}

// copyTree copies a directory recursively, preserving ownership.
func copyTree(ctx context.Context, from, to string) error {
	return process.Run(exec.CommandContext(ctx, "cp", "-a", from, to))
}

func (c *Cluster) checkVersion(dataVersion string) error {
	if dataVersion == strconv.Itoa(c.bin.Version) {
		return nil
	}
	return fmt.Errorf("the data in %s was written by PostgreSQL %s and %s is version %d: set PANGEA_PG_BIN to the old one's bin directory, or delete the data with `pangea clean`",
		c.dir, dataVersion, c.bin.Dir, c.bin.Version)
}

// PrepareStart readies the cluster for a start: it calls Init, writes the configuration, and removes the stale files of a
// killed server. The server must not be running.
func (c *Cluster) PrepareStart(ctx context.Context) error {
	dataRoot, ok := filepath.Dir(c.dir), false
	if c.parentDirAccess, ok = c.bin.runAs.findDirAccessMethod(ctx, dataRoot); !ok {
		return fmt.Errorf("the user of PostgreSQL cannot enter %s", dataRoot)
	}
	if err := c.Init(ctx); err != nil {
		return err
	}
	for name, content := range map[string]string{"postgresql.conf": c.settingsText(ctx), "pg_hba.conf": hbaConf} {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(content), 0o600); err != nil {
			return fmt.Errorf("write settings: %w", err)
		}
	}
	// Remove a stale postmaster.pid. Postgres would refuse to start if the pid in it had been reused by a process of
	// the same user, such as another region's postmaster.
	if err := os.Remove(filepath.Join(c.dir, "postmaster.pid")); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("remove stale postmaster.pid: %w", err)
	}
	if err := os.RemoveAll(c.socketDir()); err != nil {
		return fmt.Errorf("remove stale socket: %w", err)
	}
	return c.bin.runAs.makeOwnedDir(c.socketDir())
}

// ServerCommand returns the command that runs the Postgres server, logging to stderr. Call PrepareStart first.
func (c *Cluster) ServerCommand() *exec.Cmd {
	return c.programCommand(context.Background(), "postgres", "-D", c.parentDirAccess.pathForChildProcess(c.dir))
}

func (c *Cluster) programCommand(ctx context.Context, name string, args ...string) *exec.Cmd {
	return c.bin.runAs.commandWithDirAccess(ctx, c.parentDirAccess, c.bin.Path(name), args...)
}

// maxSocketPathLen is the longest path of a unix socket that every system accepts.
const maxSocketPathLen = 103

// socketDir returns the directory for the server's Unix socket. It is beside the data directory, which other users
// cannot enter. It falls back to /tmp if the path is too long or has special characters.
func (c *Cluster) socketDir() string {
	dir := c.dir + ".socket"
	if len(dir)+len("/.s.PGSQL.65535") <= maxSocketPathLen && shellSafePathPattern.MatchString(dir) {
		return dir
	}
	sum := sha256.Sum256([]byte(c.dir))
	return fmt.Sprintf("/tmp/pangea-%x", sum[:6])
}
