package console

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// source asks one region and its router, at their own addresses.
type source struct {
	region topology.Region
	client *http.Client
	window time.Duration

	samples  samples
	lost     float64 // conflicts counted when they were last listed; -1 before
	conflict int64   // id of the newest one listed
}

// answer is the answers of a region and its router at one time.
type answer struct {
	status    region.Status
	err       error // why the region gave no status
	vector    crdt.Vector
	counted   bool // its metrics were read
	conflicts []Conflict
	router    Router
}

// ask asks for everything but the digest. Metrics and conflicts are left out if they take too long.
func (s *source) ask(ctx context.Context) answer {
	a := answer{router: Router{Region: s.region.Name}}
	var statusErr, metricsErr error
	var asking sync.WaitGroup
	asking.Go(func() { statusErr = s.get(ctx, s.region.HTTP, "/status", &a.status) })
	asking.Go(func() { metricsErr = s.scrape(ctx) })
	asking.Go(func() {
		if err := s.get(ctx, s.region.Router, "/router/status", &a.router); err != nil {
			a.router.Error = reason(err)
		}
	})
	asking.Wait()
	if a.err = statusErr; a.err == nil {
		a.vector, a.err = crdt.ParseVector(a.status.Vector)
	}
	if a.counted = metricsErr == nil; a.counted {
		a.conflicts = s.newConflicts(ctx)
	}
	return a
}

func (s *source) scrape(ctx context.Context) error {
	resp, text, err := request.Request{Method: http.MethodGet, Path: samplePath}.Send(ctx, s.client, "http://"+s.region.HTTP)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("/metrics answered %s", resp.Status)
	}
	now, err := readSample(time.Now(), bytes.NewReader(text))
	if err != nil {
		return err
	}
	s.samples.add(now, s.window)
	return nil
}

// newConflicts asks only if the region's counter has changed. After a restart it counts from zero, and
// the conflicts are the same.
func (s *source) newConflicts(ctx context.Context) []Conflict {
	lost := s.samples[len(s.samples)-1].lost
	if lost == s.lost {
		return nil
	}
	var page struct{ Conflicts []region.Conflict } // the newest first
	if s.get(ctx, s.region.HTTP, fmt.Sprintf("/conflicts?limit=%d", maxConflicts), &page) != nil {
		return nil // the next time asks again
	}
	s.lost = lost
	latest := int64(0)
	if len(page.Conflicts) > 0 {
		latest = page.Conflicts[0].ID.Number
	}
	if latest < s.conflict {
		s.conflict = 0 // another database
	}
	var found []Conflict
	for _, c := range page.Conflicts {
		if c.ID.Number > s.conflict {
			found = append(found, shown(s.region.Name, c))
		}
	}
	s.conflict = latest
	return found
}

// digest is nil if the region does not give it in time. Equal vectors are written alike.
func (s *source) digest(ctx context.Context, query string) *region.Digest {
	var d region.Digest
	if s.get(ctx, s.region.HTTP, "/digest"+query, &d) != nil {
		return nil
	}
	vector, err := crdt.ParseVector(d.Vector)
	if err != nil {
		return nil
	}
	d.Vector = vector.Canonical()
	return &d
}

func (s *source) get(ctx context.Context, address, path string, into any) error {
	return request.Page(ctx, s.client, "http://"+address, path, into)
}

// reason is the innermost error, to fit a table.
func reason(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "no answer in time"
	}
	for inner := errors.Unwrap(err); inner != nil; inner = errors.Unwrap(inner) {
		err = inner
	}
	return err.Error()
}
