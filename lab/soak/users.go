package soak

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/population"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/topology"
)

// withCityIndex returns world, or a copy of it with an index on the users' city if it has none.
func withCityIndex(world *topology.Topology) *topology.Topology {
	if slices.ContainsFunc(world.Indexes, func(d index.Definition) bool { return d.Class == region.Prefs && d.Fields[0].Name == "city" }) {
		return world
	}
	indexed := *world
	indexed.Indexes = append(slices.Clone(world.Indexes), index.Definition{Name: "users_by_city", Class: region.Prefs, Prefix: "user:", Fields: []index.Field{{Name: "city"}}})
	return &indexed
}

// pangeaCommand returns a command that runs pangea on the world, and is interrupted when ctx ends.
func pangeaCommand(ctx context.Context, w *experiment.World) (*exec.Cmd, error) {
	installed, err := w.ProgramCommand(ctx, "pangea")
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, installed.Path)
	if !w.Bool("running") {
		cmd.Args = append(cmd.Args, "--root", filepath.Dir(experiment.TempClusterTopologyPath))
	}
	cmd.Dir, cmd.WaitDelay = installed.Dir, interruptTimeout
	cmd.Env = slices.DeleteFunc(installed.Env, func(v string) bool { return strings.HasPrefix(v, "PANGEA_ADDRESS=") })
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd, nil
}

// fill imports the users, and waits until all regions have them. That may take about as long again.
func fill(ctx context.Context, w *experiment.World, users int) error {
	began := time.Now()
	for _, table := range population.Tables() {
		w.Logf("importing the %s records of %d users", table.Class, users)
		cmd, err := pangeaCommand(ctx, w)
		if err != nil {
			return err
		}
		cmd.Stdout, cmd.Stderr = w.Out(), w.Out()
		if err := table.Import(cmd, users); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute+time.Since(began))
	defer cancel()
	_, err := meter.AwaitReplication(ctx, w.Regions)
	return err
}

// checkFilled returns an error unless every region has the last user's followers, which are imported last.
func checkFilled(w *experiment.World, users int) error {
	for name, c := range w.Regions {
		followers, _, err := c.Fetch(request.Read("tags", population.Key(users)).Path)
		if err != nil {
			return fmt.Errorf("ask %s for the last user: %w", name, err)
		}
		if bytes.Contains(followers, []byte(`"tags":[]`)) {
			return fmt.Errorf("%s does not have %d users: lower -users, or leave out -running to fill a fresh stack", name, users)
		}
	}
	return nil
}

// prepareUsers imports the users, if the run has any and the world is fresh, and checks that all regions have them.
func (f *findings) prepareUsers(ctx context.Context, w *experiment.World) error {
	if f.Users == 0 {
		return nil
	}
	if !f.Running {
		if err := fill(ctx, w, f.Users); err != nil {
			return err
		}
	}
	return checkFilled(w, f.Users)
}

// loadUsers sends the writes and as many reads to the users, and the bulk work for a part of the time.
func (f *findings) loadUsers(ctx context.Context, w *experiment.World, writes load.Load) error {
	reads := writes
	reads.Operation, reads.Seed = load.ReadUsers, writes.Seed+1
	loads, loading := errgroup.WithContext(ctx)
	loads.Go(func() (err error) {
		f.Trial, err = writes.RunTrial(loading, w)
		return err
	})
	loads.Go(func() (err error) {
		f.Reads, err = reads.Send(loading, w.Topology.Regions...)
		return err
	})
	loads.Go(func() error { return f.Bulk.run(loading, w, writes) })
	if err := loads.Wait(); err != nil {
		return err
	}
	f.ExcludeFromTrends(bulkSpan(writes.Duration))
	f.Bulk.Period = f.Period(f.Bulk.Period.From, f.Bulk.Period.To)
	return f.Bulk.countImported(ctx, w)
}
