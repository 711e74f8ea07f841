package stack

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region/topology"
)

// StallCommits blocks or delays the commits of a region's database until ResumeCommits is called or Postgres restarts.
func (s *Stack) StallCommits(ctx context.Context, region string, mode chaos.StallMode) error {
	r, err := s.regionWithLocalDatabase(region)
	if err != nil {
		return err
	}
	if processName := "postgres-" + region; !s.Alive(processName) || s.Paused(processName) {
		return fmt.Errorf("%s does not run, so its commits cannot hang: start it first", processName)
	}
	switch mode {
	case chaos.StallCommitResponse:
		return s.overridePostgresSettings(ctx, r, "synchronous_standby_names = 'nobody'\n")
	case chaos.StallSlowCommits:
		return s.overridePostgresSettings(ctx, r, "commit_delay = 100000\ncommit_siblings = 0\n") // commit_delay is in microseconds
	}
	return s.pauseWriterPostgresBackend(ctx, region)
}

// regionWithLocalDatabase returns the named region, or an error if its database is external.
func (s *Stack) regionWithLocalDatabase(region string) (topology.Region, error) {
	r, err := s.topo.Region(region)
	if err == nil && r.HasExternalDatabase() {
		err = fmt.Errorf("the database of %s is not Pangea's to break: topology.yaml has a connection string of it", region)
	}
	return r, err
}

// overridePostgresSettings applies settings to a region's running Postgres. An empty string removes earlier overrides.
func (s *Stack) overridePostgresSettings(ctx context.Context, r topology.Region, settings string) error {
	cluster := s.postgresCluster(r, postgres.Binaries{})
	if settings == "" && !cluster.HasOverrides() {
		return nil
	}
	// The SIGHUP below would kill a server that is still starting. Removing overrides skips this check, so that it also
	// works on a paused server.
	if settings != "" {
		if err := cluster.Ready(ctx); err != nil {
			return err
		}
	}
	if err := cluster.OverrideSettings(settings); err != nil {
		return err
	}
	return process.Signal(s.pidFile("postgres-"+r.Name), syscall.SIGHUP)
}

// pauseWriterPostgresBackend suspends the Postgres backend process through which the region commits its writes. It finds that
// backend as the only holder of an advisory lock.
func (s *Stack) pauseWriterPostgresBackend(ctx context.Context, region string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	db, err := s.OpenDatabase(region)
	if err != nil {
		return err
	}
	defer db.Close()
	var pid int
	err = poll.Until(ctx, 20*time.Millisecond, func() (bool, error) { // the region may still be reconnecting to its database
		err := db.QueryRowContext(ctx, "select pid from pg_locks where locktype = 'advisory' and granted").Scan(&pid)
		if errors.Is(err, sql.ErrNoRows) {
			return false, nil
		}
		return err == nil, err
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("nobody writes to the database of %s: start it first", region)
	}
	if err != nil {
		return fmt.Errorf("find who writes to the database of %s: %w", region, err)
	}
	return process.PausePids(ctx, pid)
}

// ResumeCommits undoes StallCommits, whether or not the region is running. It does not resume a Postgres server suspended by
// Pause.
func (s *Stack) ResumeCommits(ctx context.Context, region string) error {
	r, err := s.topo.Region(region)
	if err != nil || r.HasExternalDatabase() {
		return err
	}
	if s.hasPausedPostgresBackend(region) {
		err = process.Resume(ctx, s.pidFile("postgres-"+region))
	}
	return errors.Join(err, s.overridePostgresSettings(ctx, r, ""))
}

// CommitsStalled reports whether StallCommits is blocking or delaying the commits of the region's database.
func (s *Stack) CommitsStalled(region string) bool {
	r, err := s.topo.Region(region)
	return err == nil && !r.HasExternalDatabase() && (s.postgresCluster(r, postgres.Binaries{}).HasOverrides() || s.hasPausedPostgresBackend(region))
}

// hasPausedPostgresBackend reports whether a backend of the region's Postgres is suspended while the postmaster is not.
func (s *Stack) hasPausedPostgresBackend(region string) bool {
	paused, err := process.HasPausedChild(context.Background(), s.pidFile("postgres-"+region))
	return err == nil && paused
}
