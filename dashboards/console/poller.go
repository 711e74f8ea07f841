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
	"github.com/pangea-db/pangea/region/digests"
	"github.com/pangea-db/pangea/region/topology"
)

// regionPoller polls one region and its router directly at their addresses.
type regionPoller struct {
	region        topology.Region
	client        *http.Client
	metricsWindow time.Duration

	statusTimeout, metricsTimeout, routerTimeout pollTimeout

	samples           metricsSampleWindow
	lastConflictCount float64 // the region's conflict counter when conflicts were last listed; -1 initially
	lastConflictID    int64   // the sequential id of the newest conflict fetched so far
}

// pollResult holds the responses of a region and its router to one poll.
type pollResult struct {
	status     region.Status
	err        error // why the region gave no status
	vector     crdt.Vector
	hasMetrics bool // the region's metrics were read
	conflicts  []Conflict
	router     Router
}

// poll fetches the region's status, metrics and new conflicts, and the router's status. Metrics and conflicts are
// omitted if they take too long.
func (s *regionPoller) poll(ctx context.Context) pollResult {
	a := pollResult{router: Router{Region: s.region.Name}}
	var wg sync.WaitGroup
	fetchStatus := func(ctx context.Context) error { return s.getJSON(ctx, s.region.HTTP, "/status", &a.status) }
	fetchRouter := func(ctx context.Context) error { return s.getJSON(ctx, s.region.Router, "/router/status", &a.router) }
	wg.Go(func() { a.err = s.statusTimeout.run(ctx, fetchStatus) })
	wg.Go(func() { a.hasMetrics = s.metricsTimeout.run(ctx, s.scrapeMetrics) == nil })
	wg.Go(func() {
		if err := s.routerTimeout.run(ctx, fetchRouter); err != nil {
			a.router.Error = shortErrorMessage(err)
		}
	})
	wg.Wait()
	if a.err == nil {
		a.vector, a.err = crdt.ParseVector(a.status.Vector)
	}
	if a.hasMetrics {
		a.conflicts = s.fetchNewConflicts(ctx)
	}
	return a
}

func (s *regionPoller) scrapeMetrics(ctx context.Context) error {
	text, err := request.Fetch(ctx, s.client, http.MethodGet, "http://"+s.region.HTTP, metricsScrapePath)
	if err != nil {
		return err
	}
	now, err := parseMetricsSample(time.Now(), bytes.NewReader(text))
	if err != nil {
		return err
	}
	s.samples.add(now, s.metricsWindow)
	return nil
}

// fetchNewConflicts returns the conflicts that earlier calls have not returned. It skips the request if the region's
// conflict metric is unchanged.
func (s *regionPoller) fetchNewConflicts(ctx context.Context) []Conflict {
	lost := s.samples[len(s.samples)-1].lostWrites
	if lost == s.lastConflictCount {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, failedPollTimeout) // A later snapshot can show them as well.
	defer cancel()
	var page struct{ Conflicts []region.Conflict } // the newest first
	if s.getJSON(ctx, s.region.HTTP, fmt.Sprintf("/conflicts?limit=%d", maxConflictsShown), &page) != nil {
		return nil // the next poll tries again
	}
	s.lastConflictCount = lost
	latest := int64(0)
	if len(page.Conflicts) > 0 {
		latest = page.Conflicts[0].ID.Number
	}
	if latest < s.lastConflictID {
		s.lastConflictID = 0 // conflict ids have decreased, so the region's database was replaced
	}
	var found []Conflict
	for _, c := range page.Conflicts {
		if c.ID.Number > s.lastConflictID {
			found = append(found, conflictForDisplay(s.region.Name, c))
		}
	}
	s.lastConflictID = latest
	return found
}

// maxComparedRows is the number of stored rows above which the console does not compare regions, because repeated scans
// would take too much of their disks' time.
const maxComparedRows = 1_000_000

var errTooLargeToCompare = errors.New("the region has too many rows")

// fetchDigest fetches the region's digest, or returns nil on failure. It puts the version vector in canonical form, so that
// equal vectors are equal strings.
func (s *regionPoller) fetchDigest(ctx context.Context, query string) (*region.Digest, error) {
	keys := region.KeyHashes{}
	d, err := digests.Request{Query: query, IdleTimeout: digestTimeout, OnProgress: func(p region.DigestProgress) error {
		if p.EstimatedRows > maxComparedRows {
			return errTooLargeToCompare
		}
		for key, hash := range p.Keys {
			keys.Add(key, hash)
		}
		return nil
	}}.Fetch(ctx, s.client, "http://"+s.region.HTTP)
	if err != nil {
		return nil, err
	}
	vector, err := crdt.ParseVector(d.Vector)
	if err != nil {
		return nil, err
	}
	d.Vector = vector.Canonical()
	for name, class := range d.Classes { // A query with keys has one class.
		class.KeyHashes = keys
		d.Classes[name] = class
	}
	return &d, nil
}

func (s *regionPoller) getJSON(ctx context.Context, address, path string, into any) error {
	return request.GetJSON(ctx, s.client, "http://"+address, path, into)
}

// shortErrorMessage returns the message of the innermost wrapped error, which is short enough for a table cell.
func shortErrorMessage(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "no response in time"
	}
	return request.RootCause(err).Error()
}
