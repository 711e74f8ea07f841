package erasure

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/people"
	"github.com/pangea-db/pangea/region/topology"
)

// logDiskUsage records the size of a world's logs during and after a steady load.
type logDiskUsage struct {
	MaxLogAge time.Duration        `json:"log_age_ns"`
	Responses load.ResponseStats   `json:"answers"`
	Samples   []logSizeSample      `json:"samples"`
	AfterLoad logSizeSample        `json:"loaded"` // sample taken once all regions had applied the load
	AfterIdle *logsAfterIdleResult `json:"quiet"`  // log contents after an idle retention period; nil if not measured
}

// logSizeSample is the size of the logs at one time. Each value is the maximum over all regions.
type logSizeSample struct {
	ElapsedSeconds     float64 `json:"at"`     // seconds since the load began
	TableBytes         int64   `json:"tables"` // size of the tables that hold log entries, including their indexes
	StreamBytes        int64   `json:"stream"` // bytes of the stream's files
	Entries            int64   `json:"entries"`
	OldestEntrySeconds float64 `json:"oldest"` // age of the oldest entry, in seconds
}

// logsAfterIdleResult records what data the logs still hold after a whole retention period without writes.
type logsAfterIdleResult struct {
	MarkerCountsBefore map[string]int `json:"before"` // markers (unique test strings) found in each storage location right after the writes
	MarkerCountsAfter  map[string]int `json:"after"`  // markers found in each storage location once the log retention time has passed
	FinalLogSize       logSizeSample  `json:"end"`
	Writes             uint64         `json:"writes"`
}

// sampleInterval is the interval between samples. Each sample scans all log entries.
const sampleInterval = 2 * time.Second

// measureLogSizes measures log sizes under the same load in two clusters. The first has the default log retention time
// (log_age), and the second the shorter time from the flag -age.
func measureLogSizes(ctx context.Context, l *experiment.Lab, steadyLoad load.Load) ([]*logDiskUsage, error) {
	longRetention, shortRetention := *l.BaseTopology(), *l.BaseTopology()
	longRetention.Retention.LogAge, shortRetention.Retention.LogAge = 0, l.Duration("age")
	return experiment.MeasureEachTopology(ctx, l, []*topology.Topology{&longRetention, &shortRetention}, func(ctx context.Context, w *experiment.World) (*logDiskUsage, error) {
		f, begun := &logDiskUsage{MaxLogAge: w.Topology.Retention.LogAgeOrDefault()}, time.Now()
		w.Logf("%s for %v, with a log_age of %v", steadyLoad.DescribeRate(), steadyLoad.Duration, f.MaxLogAge)
		var failed error
		end := experiment.RunEvery(sampleInterval, func() {
			s, err := takeSample(ctx, w, begun)
			f.Samples, failed = append(f.Samples, s), errors.Join(failed, err)
		})
		err := f.measure(ctx, w, steadyLoad, begun)
		end()
		return f, errors.Join(err, failed)
	})
}

func (f *logDiskUsage) measure(ctx context.Context, w *experiment.World, steadyLoad load.Load, begun time.Time) (err error) {
	if f.Responses, err = steadyLoad.Send(ctx, w.Topology.Regions...); err != nil {
		return err
	}
	if _, err := w.AwaitReplication(ctx); err != nil {
		return err
	}
	if f.AfterLoad, err = takeSample(ctx, w, begun); err != nil || f.MaxLogAge != w.Duration("age") {
		return err
	}
	f.AfterIdle = &logsAfterIdleResult{}
	return f.AfterIdle.measure(ctx, w, begun)
}

// measure writes one person's records and then stays idle for the log retention time (log_age). It searches all regions
// for the person's data before and after the wait.
func (q *logsAfterIdleResult) measure(ctx context.Context, w *experiment.World, begun time.Time) error {
	age, last := w.Topology.Retention.LogAgeOrDefault(), people.New(w.Seed())
	if err := last.WriteAll(ctx, clientsOf(w, w.Topology.RegionNames()...), []int{0}); err != nil {
		return err
	}
	written := time.Now()
	w.Logf("writing nothing for %v", age)
	before, err := last.Search(ctx, w)
	if err != nil {
		return err
	}
	if err := chaos.Sleep(ctx, age-time.Since(written)); err != nil {
		return err
	}
	if q.FinalLogSize, err = takeSample(ctx, w, begun); err != nil {
		return err
	}
	after, err := last.Search(ctx, w)
	q.MarkerCountsBefore, q.MarkerCountsAfter, q.Writes = countMarkers(map[string]int{}, before), countMarkers(map[string]int{}, after), last.AcknowledgedWrites()
	return err
}

func clientsOf(w *experiment.World, names ...string) (clients []*client.Client) {
	for _, name := range names {
		clients = append(clients, w.Regions[name])
	}
	return clients
}

func takeSample(ctx context.Context, w *experiment.World, begun time.Time) (logSizeSample, error) {
	most := logSizeSample{ElapsedSeconds: time.Since(begun).Seconds()}
	for _, name := range w.Topology.RegionNames() {
		s, err := sampleRegionLogSize(ctx, w, name)
		if err != nil {
			return most, fmt.Errorf("measure the logs of %s: %w", name, err)
		}
		most = most.maxWith(s)
	}
	return most, nil
}

func (s logSizeSample) maxWith(o logSizeSample) logSizeSample {
	return logSizeSample{s.ElapsedSeconds, max(s.TableBytes, o.TableBytes), max(s.StreamBytes, o.StreamBytes), max(s.Entries, o.Entries), max(s.OldestEntrySeconds, o.OldestEntrySeconds)}
}

func sampleRegionLogSize(ctx context.Context, w *experiment.World, region string) (s logSizeSample, err error) {
	db, err := w.Databases.OpenDatabase(region)
	if err != nil {
		return s, err
	}
	defer db.Close()
	err = db.QueryRowContext(ctx, `select count(*), coalesce(extract(epoch from now() - min(committed_at)), 0)::float8,
		(select coalesce(sum(pg_total_relation_size(relid)), 0)::bigint from pg_partition_tree('entry') where isleaf)
		from entry`).Scan(&s.Entries, &s.OldestEntrySeconds, &s.TableBytes)
	if err == nil {
		s.StreamBytes, err = dirSize(filepath.Join(w.StateDir(), region))
	}
	return s, err
}

// dirSize returns the total size of the files under dir, ignoring files that are removed concurrently.
func dirSize(dir string) (sum int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			var info fs.FileInfo
			if info, err = d.Info(); err == nil {
				sum += info.Size()
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return sum, err
}
