package stack

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region/topology"
)

// Destroy simulates the loss of a region with its disks: it kills the region's process and Postgres, and deletes their
// data. The router keeps running. To bring the region back empty, call Start for Postgres and then for the region.
func (s *Stack) Destroy(ctx context.Context, region string) error {
	r, err := s.topo.Region(region)
	if err != nil {
		return err
	}
	if r.HasExternalDatabase() {
		return fmt.Errorf("the database of %s is not Pangea's to delete: topology.yaml has a connection string of it", region)
	}
	return s.withProcessesKilled(ctx, []string{"region-" + region, "postgres-" + region}, func() error { return s.removeData(r) })
}

// withProcessesKilled kills the named processes and calls do while holding the stack's lock, so that no other command can
// restart them.
func (s *Stack) withProcessesKilled(ctx context.Context, names []string, do func() error) error {
	// Kill before locking. Another command may hold the lock while it waits for these processes to start, and killing
	// them ends that wait.
	if err := s.killAll(names); err != nil {
		return err
	}
	lock, err := s.lock(ctx, discardProgress)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := s.killAll(names); err != nil { // kill again: the previous lock holder may have restarted the processes
		return err
	}
	return do()
}

func (s *Stack) killAll(names []string) error {
	var failed []error
	for _, name := range names {
		failed = append(failed, s.Kill(name))
	}
	return errors.Join(failed...)
}

// forceRemovedMarkerFile returns the path of the marker file that MarkForceRemoved writes for region.
func (s *Stack) forceRemovedMarkerFile(region string) string { return s.statePath(region, "given-up") }

// MarkForceRemoved records that the regions were removed without handing over their writes, so their data must not be
// reused.
func (s *Stack) MarkForceRemoved(regions []string) error {
	for _, name := range regions {
		err := os.MkdirAll(s.statePath(name), 0o755)
		if err == nil {
			err = os.WriteFile(s.forceRemovedMarkerFile(name), nil, 0o644)
		}
		if err == nil {
			err = os.RemoveAll(s.settingsFile("region-" + name)) // this file may mark a pending decommissioning, which no longer applies
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// IsForceRemoved reports whether the region was forcibly removed. If so, its data on disk must not be reused.
func (s *Stack) IsForceRemoved(region string) bool {
	_, err := os.Stat(s.forceRemovedMarkerFile(region))
	return err == nil
}

// HasData reports whether there is a database of the region, running or not.
func (s *Stack) HasData(region string) bool {
	r, err := s.topo.Region(region)
	if err != nil || r.HasExternalDatabase() {
		return err == nil
	}
	return s.postgresCluster(r, postgres.Binaries{}).Exists()
}

// removeData deletes a region's stream and, unless it is external, its database.
func (s *Stack) removeData(r topology.Region) error {
	if !r.HasExternalDatabase() {
		if err := s.postgresCluster(r, postgres.Binaries{}).Remove(); err != nil {
			return fmt.Errorf("remove postgres-%s: %w", r.Name, err)
		}
	}
	if err := os.RemoveAll(s.statePath(r.Name)); err != nil {
		return fmt.Errorf("remove the log of %s: %w", r.Name, err)
	}
	return nil
}
