package meter

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/shirou/gopsutil/v4/process"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/scrape"
)

// sample is what was read at one moment. What could not be had is not in it.
type sample struct {
	at      time.Time
	values  map[key]float64
	applied map[way]scrape.Histogram
}

// key is a figure of a process, of a region or of a link.
type key struct {
	figure figure
	way    // origin alone for a process or a region
}

type figure int

const (
	cpu figure = iota // seconds
	rss
	events  // committed by clients
	entries // published to the stream
	stream  // bytes of those
	wal     // bytes
	lag     // seconds
)

func of(f figure, name string) key { return key{f, way{origin: name}} }

// sampler asks every source. It is used by one goroutine.
type sampler struct {
	parts     Parts
	pids      map[string]int // as they were found last
	account   *account
	regions   map[string]*client.Client
	databases map[string]*sql.DB // none, if nobody asked for WAL
}

// askWithin bounds one question: a later answer is of another moment.
const askWithin = 900 * time.Millisecond

func newSampler(m *Meter) (*sampler, error) {
	s := &sampler{parts: m.parts, account: newAccount(), regions: map[string]*client.Client{}, databases: map[string]*sql.DB{}}
	for _, r := range gen.Regions(m.world) {
		var err error
		if s.regions[r.Name], err = r.Client(askWithin); err != nil {
			return nil, err
		}
		if m.database == nil {
			continue
		}
		if s.databases[r.Name], err = m.database(r.Name); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *sampler) close() {
	for _, c := range s.regions {
		c.Close()
	}
	for _, db := range s.databases {
		_ = db.Close()
	}
}

// look asks all at once, so that one that hangs delays no other.
func (s *sampler) look(ctx context.Context, added map[int32]string) sample {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	all := sample{at: time.Now(), values: map[key]float64{}, applied: map[way]scrape.Histogram{}}
	var mu sync.Mutex
	var asking sync.WaitGroup
	ask := func(source func(*sample) error) {
		asking.Go(func() {
			one := sample{values: map[key]float64{}, applied: map[way]scrape.Histogram{}}
			if source(&one) == nil {
				mu.Lock()
				defer mu.Unlock()
				maps.Copy(all.values, one.values)
				maps.Copy(all.applied, one.applied)
			}
		})
	}
	for name, region := range s.regions {
		ask(func(one *sample) error { return one.region(name, region) })
	}
	for name, db := range s.databases {
		ask(func(one *sample) error {
			var position float64 // since the database was made
			err := db.QueryRowContext(ctx, "SELECT pg_current_wal_lsn() - '0/0'").Scan(&position)
			one.values[of(wal, name)] = position
			return err
		})
	}
	ask(func(one *sample) error { return s.processes(ctx, one, added) })
	asking.Wait()
	return all
}

func (s *sampler) processes(ctx context.Context, one *sample, added map[int32]string) error {
	if err := s.find(ctx); err != nil {
		return err
	}
	for name, pid := range s.pids {
		added[int32(pid)] = name
	}
	uses, err := s.account.look(ctx, added)
	for name, u := range uses {
		one.values[of(cpu, name)], one.values[of(rss, name)] = u.cpu.Seconds(), float64(u.rss)
	}
	return err
}

// find asks for the processes again if one is missing or has ended: it may mean to ask a
// container engine, which takes more of the machine than all else that is asked here.
func (s *sampler) find(ctx context.Context) (err error) {
	complete := len(s.pids) == len(s.parts.PartNames())
	for _, pid := range s.pids {
		there, err := process.PidExistsWithContext(ctx, int32(pid))
		complete = complete && err == nil && there
	}
	if !complete {
		s.pids, err = s.parts.Pids()
	}
	return err
}

// Metrics reads those of a region.
func Metrics(c *client.Client) (scrape.Metrics, error) {
	var body bytes.Buffer
	answer, err := c.Do(client.Request{Method: http.MethodGet, Path: "/metrics"}, &body)
	if err != nil {
		return nil, err
	}
	if answer.Status != http.StatusOK {
		return nil, fmt.Errorf("/metrics answered %d", answer.Status)
	}
	return scrape.Read(&body)
}

// region reads what a region says about itself.
func (one *sample) region(name string, c *client.Client) error {
	metrics, err := Metrics(c)
	if err != nil {
		return err
	}
	one.values[of(events, name)] = metrics.Sum("pangea_committed_events_total", nil)
	one.values[of(entries, name)] = metrics.Sum("pangea_shipper_entries_total", nil)
	one.values[of(stream, name)] = metrics.Sum("pangea_shipper_published_bytes_total", nil)
	for _, m := range metrics["pangea_lag_seconds"].GetMetric() {
		behind := key{lag, way{origin(m), name}}
		one.values[behind] = max(one.values[behind], m.GetGauge().GetValue())
	}
	for _, m := range metrics["pangea_visibility_lag_seconds"].GetMetric() {
		var h scrape.Histogram
		h.Add(m.GetHistogram())
		one.applied[way{origin(m), name}] = h
	}
	return nil
}

// origin is the region whose log, of any epoch, a metric is about.
func origin(m *dto.Metric) string {
	o, err := crdt.ParseOrigin(scrape.Label(m, "origin"))
	if err != nil {
		return ""
	}
	return o.Region
}
