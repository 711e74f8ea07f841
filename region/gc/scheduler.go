package gc

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/watchdog"
)

const (
	// stepTimeout is the default for Job.Timeout.
	stepTimeout = 30 * time.Second
	// maxStepLockHold is how long the first step of a round prevents other rounds from starting. Idle jobs thus share one
	// database connection, while a step that hangs delays the others only briefly.
	maxStepLockHold = 50 * time.Millisecond
	// maxStepPause bounds the pause between two steps of a round.
	maxStepPause = time.Second
)

// LoopPrefix precedes the name of each job in the watchdog.
const LoopPrefix = "gc/"

// Job is one kind of background deletion. It runs periodically. Each run, called a round, calls Step until the result
// no longer has HasMoreSteps set.
type Job struct {
	Name string
	// Step does a bounded amount of work. After an error it is called again within Interval.
	Step func(ctx context.Context) (Progress, error)
	// Estimate returns the size of the whole backlog, and of the part that can be collected now. It may be nil.
	Estimate func(ctx context.Context) (all, collectable int, err error)
	// Interval is the longest pause between two runs (rounds) of the job.
	Interval time.Duration
	// Timeout bounds a step. Defaults to 30s.
	Timeout time.Duration
}

// Progress is the result of a step.
type Progress struct {
	HasMoreSteps    bool      // true if the job's current pass over its data needs another step
	Backlog         int       // items that are known to be left; there may be more
	OldestGarbageAt time.Time // when the oldest backlog item became garbage; zero if unknown
	WaitsFor        string    // what prevents the job from deleting the backlog; "" if nothing does

	changedRows int // how many rows or records the step has changed through the writer
	collectable schedule.Backlog
}

// AddBacklogItem counts an item of the backlog. since is when it became garbage, or zero if that is unknown.
func (p *Progress) AddBacklogItem(since time.Time) {
	p.Backlog++
	if !since.IsZero() && (p.OldestGarbageAt.IsZero() || since.Before(p.OldestGarbageAt)) {
		p.OldestGarbageAt = since
	}
}

// scheduler runs each job in a goroutine of its own, and keeps its last Progress.
type scheduler struct {
	logger   *slog.Logger
	watchdog *watchdog.Watchdog
	stepLock chan struct{} // a semaphore that lets one round start at a time; a slow step releases it after maxStepLockHold

	mu           sync.Mutex
	lastProgress map[string]Progress // the latest result of each job, by name
}

func newScheduler(logger *slog.Logger, w *watchdog.Watchdog) scheduler {
	return scheduler{logger: logger, watchdog: w, stepLock: make(chan struct{}, 1), lastProgress: map[string]Progress{}}
}

// run runs jobs until ctx is cancelled and all steps have returned.
func (s *scheduler) run(ctx context.Context, jobs []Job) {
	var all sync.WaitGroup
	start := time.Now()
	s.mu.Lock()
	for _, job := range jobs {
		s.lastProgress[job.Name] = Progress{} // so that the job is listed before its first step ends
	}
	s.mu.Unlock()
	for _, job := range jobs {
		all.Go(func() { s.runJob(ctx, job, start) })
	}
	all.Wait()
}

// runJob runs a job until ctx is cancelled. The writer paces the steps that use it. After any other step
// of a round, the job pauses for as long as that took. Rounds begin at multiples of job.Interval after start, so that an idle region wakes up once for
// all jobs.
func (s *scheduler) runJob(ctx context.Context, job Job, start time.Time) {
	var meter backlogMeter
	loop := s.watchdog.Loop(LoopPrefix + job.Name)
	defer loop.Pause() // A series of failures continues in the writer's next session.
	for failed, inRound := false, false; ctx.Err() == nil; {
		loop.BeginLong(job.Timeout)
		p, took, err := s.runStep(ctx, job, inRound)
		switch {
		case ctx.Err() != nil:
			return
		case err != nil && !failed:
			s.logger.Warn("a job of the garbage collector failed, and will be retried", "job", job.Name, "err", err)
		case err == nil && failed:
			s.logger.Info("a job of the garbage collector works again", "job", job.Name)
		}
		if failed, inRound = err != nil, p.HasMoreSteps; failed {
			meter = backlogMeter{}
		}
		isBehind := !failed && meter.update(ctx, job, time.Now().Add(-took), &p)
		s.recordProgress(job.Name, p, err)
		loop.End(err)
		switch {
		case failed:
			poll.Sleep(ctx, min(job.Interval, maxStepPause))
		case p.HasMoreSteps && p.changedRows > 0:
		case p.HasMoreSteps || isBehind:
			poll.Sleep(ctx, min(took, maxStepPause))
		default:
			poll.Sleep(ctx, job.Interval-time.Since(start)%job.Interval)
		}
	}
}

func (s *scheduler) runStep(ctx context.Context, job Job, inRound bool) (p Progress, took time.Duration, err error) {
	if !inRound {
		select {
		case s.stepLock <- struct{}{}:
		case <-ctx.Done():
			return p, 0, ctx.Err()
		}
		release := sync.OnceFunc(func() { <-s.stepLock })
		defer release()
		defer time.AfterFunc(maxStepLockHold, release).Stop()
	}
	begun := time.Now()
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(job.Timeout, stepTimeout))
	defer cancel()
	p, err = job.Step(ctx)
	return p, time.Since(begun), err
}

// recordProgress stores the result of a job's step for status reports. A failed step keeps the previous backlog.
func (s *scheduler) recordProgress(name string, p Progress, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.lastProgress[name]
	if err != nil {
		p = Progress{Backlog: max(p.Backlog, last.Backlog), WaitsFor: "a retry after an error: " + err.Error()}
	}
	if p.OldestGarbageAt.IsZero() && (err != nil || p.Backlog > 0 && (p.HasMoreSteps || p.WaitsFor != "")) {
		p.OldestGarbageAt = cmp.Or(last.OldestGarbageAt, time.Now())
	}
	s.lastProgress[name] = p
}

func (s *scheduler) status() []region.JobStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	var jobs []region.JobStatus
	for _, name := range slices.Sorted(maps.Keys(s.lastProgress)) {
		p := s.lastProgress[name]
		job := region.JobStatus{Name: name, Backlog: p.Backlog, WaitsFor: p.WaitsFor}
		if !p.OldestGarbageAt.IsZero() {
			job.BacklogAgeSeconds = max(0, time.Since(p.OldestGarbageAt).Seconds())
		}
		jobs = append(jobs, job)
	}
	return jobs
}
