package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/lib/pq" // this driver is already a dependency, through embedded-postgres

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/local/process"
)

// startTimeout bounds the startup of Postgres, including crash recovery.
const startTimeout = 60 * time.Second

// StopSignal requests Postgres's fast shutdown: open transactions are rolled back, and the next start needs no
// recovery.
const StopSignal = syscall.SIGINT

// Start runs the server in the background on its existing data, if any, and waits until it accepts queries.
func (c *Cluster) Start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := c.PrepareStart(ctx); err != nil {
		return err
	}
	if err := process.Start(c.ServerCommand(), c.pidFile(), c.logFile()); err != nil {
		return err
	}
	var reason error
	err := poll.Until(ctx, 20*time.Millisecond, func() (bool, error) {
		if reason = c.Ready(ctx); reason == nil {
			return true, nil
		}
		_, alive, err := process.Find(c.pidFile())
		if err == nil && !alive {
			lastLines, _ := exec.Command("tail", "-n", "5", c.logFile()).Output() // The lines only add detail to the error.
			err = fmt.Errorf("postgres ended while it started: %s (log: %s)", process.FailureLine(lastLines), c.logFile())
		}
		return false, err
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("postgres is not ready, see %s: %w", c.logFile(), reason)
	}
	return err
}

// Stop performs a fast, clean shutdown of the server.
func (c *Cluster) Stop(ctx context.Context) error {
	return process.Stop(ctx, c.pidFile(), StopSignal)
}

// Kill ends the postmaster and all its backends by SIGKILL.
func (c *Cluster) Kill(ctx context.Context) error {
	_, err := process.Kill(ctx, c.pidFile())
	return err
}

// Remove deletes a stopped cluster's data and socket, and any shared memory that a killed server left behind.
func (c *Cluster) Remove() error {
	c.removeSharedMemory()
	return errors.Join(os.RemoveAll(c.dir), os.RemoveAll(c.socketDir()))
}

// removeSharedMemory deletes the System V segment of a killed postmaster, because the system allows only a few thousand
// segments. The segment's key is on the seventh line of postmaster.pid, a file that a clean shutdown removes.
func (c *Cluster) removeSharedMemory() {
	note, _ := os.ReadFile(filepath.Join(c.dir, "postmaster.pid")) // ignore the error: a clean shutdown leaves neither this file nor shared memory
	const line = 6
	if lines := strings.Split(string(note), "\n"); len(lines) > line {
		if segment := strings.Fields(lines[line]); len(segment) == 2 {
			_ = exec.Command("ipcrm", "-M", segment[0]).Run() // the segment may already be gone
		}
	}
}

// Exists reports whether the data directory exists.
func (c *Cluster) Exists() bool {
	_, err := os.Stat(c.dir)
	return err == nil
}

// RunningOrCrashed reports whether the server was started and has not been shut down cleanly.
func (c *Cluster) RunningOrCrashed() bool {
	_, err := os.Stat(filepath.Join(c.dir, "postmaster.pid"))
	return err == nil
}

// Ready returns nil if the server accepts queries.
func (c *Cluster) Ready(ctx context.Context) error {
	return c.exec(ctx, "SELECT 1")
}

// CreateDatabase makes an empty database in the running cluster.
func (c *Cluster) CreateDatabase(ctx context.Context, name string) error {
	return c.exec(ctx, `CREATE DATABASE "`+strings.ReplaceAll(name, `"`, `""`)+`"`)
}

func (c *Cluster) exec(ctx context.Context, statement string) error {
	db, err := c.Open()
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.ExecContext(ctx, statement); err != nil {
		return fmt.Errorf("%s: %w", statement, err)
	}
	return nil
}

// Open returns a connection pool for the database "pangea" without connecting. Unlike sql.Open, it ignores the PG*
// environment variables.
func (c *Cluster) Open() (*sql.DB, error) {
	port, err := strconv.ParseUint(c.port, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("port of postgres: %w", err)
	}
	connector, err := pq.NewConnectorConfig(pq.Config{Host: c.socketDir(), Port: uint16(port), User: User, Database: User, SSLMode: pq.SSLModeDisable})
	if err != nil {
		return nil, fmt.Errorf("open postgres: %w", err)
	}
	return sql.OpenDB(connector), nil
}
