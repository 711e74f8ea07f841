package bootstrap

import (
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/snapshot"
)

// attempt is a snapshot that is being joined.
type attempt struct {
	donor    string
	start    time.Time
	snapshot *snapshot.Reader
}

// status is the progress so far, and the time left at this rate.
func (a *attempt) status() region.SeedStatus {
	rows, bytes := a.snapshot.Progress()
	took, of, left := time.Since(a.start).Seconds(), max(rows, a.snapshot.Header.Rows), -1.0
	if rows > 0 {
		left = took * float64(of-rows) / float64(rows)
	}
	return region.SeedStatus{Donor: a.donor, Rows: rows, Of: of, Bytes: bytes, Seconds: took, SecondsLeft: left}
}

// progress is status for the log.
func (a *attempt) progress() []any {
	s := a.status()
	left := "unknown"
	if s.SecondsLeft >= 0 {
		left = seconds(s.SecondsLeft).Round(time.Second).String()
	}
	return []any{
		"peer", s.Donor, "rows", s.Rows, "of_about", s.Of, "mb", s.Bytes >> 20,
		"rows_per_s", int64(float64(s.Rows) / s.Seconds), "left", left,
	}
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// need records why a snapshot is needed, and logs a new reason if no donor is available.
func (s *Seeder) need(why string, donors []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if why != "" && why != s.why && len(donors) == 0 {
		s.cfg.Logger.Warn("a snapshot is needed: waiting for a peer that can give one, and that serves meanwhile", "why", why)
	}
	if s.why = why; why == "" {
		s.failure = ""
	}
}

// begin records that donor sends a snapshot.
func (s *Seeder) begin(donor string, snap *snapshot.Reader) *attempt {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current = &attempt{donor: donor, start: time.Now(), snapshot: snap}
	s.cfg.Logger.Info("joining a snapshot", "peer", donor, "rows_about", snap.Header.Rows, "at", snap.Header.Vector(), "why", s.why)
	return s.current
}

// end records how an attempt ended.
func (s *Seeder) end(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	joined := s.current
	s.before, s.current = s.total(), nil
	if err != nil {
		s.failure = err.Error()
		s.metrics.failed.Inc()
		return
	}
	is := joined.status()
	s.why, s.failure = "", ""
	s.last = &region.SeedResult{Donor: is.Donor, Rows: is.Rows, Seconds: is.Seconds, At: time.Now()}
	s.metrics.joined.Inc()
	s.cfg.Logger.Info("joined a snapshot", "peer", is.Donor, "rows", is.Rows, "mb", is.Bytes>>20, "took", seconds(is.Seconds).Round(time.Millisecond))
}

// amount is what was read of snapshots.
type amount struct{ rows, bytes int64 }

// total is the amount since the start.
func (s *Seeder) total() amount {
	if s.current == nil {
		return s.before
	}
	rows, bytes := s.current.snapshot.Progress()
	return amount{s.before.rows + rows, s.before.bytes + bytes}
}

// Status is nil if no snapshot was needed since the start.
func (s *Seeder) Status() *region.SeedStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.why == "" && s.last == nil {
		return nil
	}
	var is region.SeedStatus
	if s.current != nil {
		is = s.current.status()
	} else if s.why != "" {
		is.SecondsLeft = -1
	}
	is.Why, is.Failure, is.Last = s.why, s.failure, s.last
	return &is
}
