package shipper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/watchdog"
)

// Shipper publishes a region's log to its stream.
type Shipper struct {
	cfg                Config
	commits            <-chan region.EncodedEntry
	entryCheckRequests chan uint64
	metrics            *metrics
	loop               *watchdog.Loop
	diskErasure        diskErasureState

	// The remaining fields are accessed only by Run's goroutine.

	log               Log
	nextSeq           uint64        // next sequence to publish; 0 if unknown
	streamVerified    bool          // the stream has matched the outbox, and no publish has failed and no commit was missed since
	missedCommits     bool          // publishDuring has left commits unpublished, so the outbox must be read again
	outboxHead        uint64        // last entry of the outbox when its bounds were last read; math.MaxUint64 if that was before a rebuild
	nextSeqHighWater  uint64        // highest value of nextSeq so far
	rebuildReason     *streamDefect // reason for the rebuild in progress, or nil
	failedPublishSeq  uint64        // first entry of the last publish that failed
	publishFailures   int           // number of failed publishes at failedPublishSeq since the stream was last unreachable
	consecutiveErrors int           // number of consecutive errors of any kind
	backoff           time.Duration

	trimFailed                   bool      // the last attempt to delete old entries has failed
	rebuildStartSeqAfterDiskFull uint64    // the first sequence number of the shortened stream that was built when the disk was last full
	lastRebuild                  time.Time // when the stream was last replaced
}

// New returns a shipper that is not running. The channel commits delivers each newly committed log entry. The sender
// may drop an entry if the channel is full, and the shipper then reads that entry from the outbox.
func New(cfg Config, commits <-chan region.EncodedEntry, reg prometheus.Registerer) (*Shipper, error) {
	if cap(commits) == 0 {
		return nil, errors.New("shipper: the channel of commits must have a buffer")
	}
	return &Shipper{cfg: cfg.withDefaults(), commits: commits, entryCheckRequests: make(chan uint64, 1), metrics: newMetrics(reg), loop: cfg.Watchdog.Loop(LoopName)}, nil
}

// CheckEntry asks the shipper to check entry seq, which a peer did not receive from the stream. It never blocks, and
// drops the request if another is pending.
func (s *Shipper) CheckEntry(seq uint64) {
	select {
	case s.entryCheckRequests <- seq:
	default:
	}
}

// Run ships one log until ctx is cancelled. Run it again for the log of the next epoch.
func (s *Shipper) Run(ctx context.Context, log Log) error {
	if log.Origin.Region == "" || log.Origin.Epoch == 0 {
		return errors.New("shipper: Origin must be set")
	}
	s.log, s.nextSeq, s.nextSeqHighWater, s.publishFailures, s.consecutiveErrors, s.backoff = log, 0, 0, 0, 0, s.cfg.RetryMin
	s.streamVerified = false
	defer s.loop.Pause()
	for len(s.commits) > 0 { // discard queued commits, which may belong to the previous epoch; current ones are in the outbox
		<-s.commits
	}
	for suspectSeq := uint64(0); ctx.Err() == nil; {
		var err error
		if suspectSeq, err = s.ship(ctx, suspectSeq); err != nil && ctx.Err() == nil {
			s.backOff(ctx, err)
		}
	}
	return nil
}

// failuresBeforeWarning is the number of consecutive errors at which a warning is logged. A few errors are harmless: a
// publish that timed out may still succeed, and then conflicts with its own retry.
const failuresBeforeWarning = 4

// backOff counts err, warns if errors persist, and sleeps for the current backoff.
func (s *Shipper) backOff(ctx context.Context, err error) {
	s.metrics.errors.Inc()
	s.loop.End(err)
	if s.consecutiveErrors++; s.consecutiveErrors == failuresBeforeWarning {
		s.cfg.Logger.Warn("the shipper keeps failing; entries that it cannot publish wait in the outbox", region.OriginAttr(s.log.Origin), "err", err)
	}
	pause := s.backoff
	s.publishDuring(ctx, func() { poll.Sleep(ctx, pause) })
	s.backoff = min(2*pause, s.cfg.RetryMax)
}

func (s *Shipper) resetBackoff() {
	if s.consecutiveErrors >= failuresBeforeWarning {
		s.cfg.Logger.Info("shipping the log again", region.OriginAttr(s.log.Origin))
	}
	s.consecutiveErrors, s.backoff = 0, s.cfg.RetryMin
}

// ship publishes the outbox's unpublished entries, and then each new commit, until the stream is due for another check.
// It returns the sequence number of an entry that a peer failed to receive, or 0.
func (s *Shipper) ship(ctx context.Context, suspectSeq uint64) (uint64, error) {
	s.loop.Begin()
	s.missedCommits = false
	next, err := s.checkAndRepairStream(ctx, suspectSeq)
	if err != nil {
		return suspectSeq, err
	}
	s.log.StartedEmpty = false
	s.setNextSeq(next) // the last publish may have succeeded in spite of its error
	if err := s.publishOutboxBacklog(ctx); err != nil {
		return 0, err
	}
	if err := s.log.Stream.ExposeToPeers(ctx); err != nil {
		return 0, err
	}
	s.resetBackoff()
	s.loop.End(nil)
	if s.missedCommits {
		return 0, nil
	}
	s.streamVerified = true
	return s.publishCommits(ctx, s.nextSeq)
}

// publishOutboxBacklog publishes the outbox from s.nextSeq on, until a page reaches the head that was read just before
// it. It does not wait for a read that finds nothing, because under load each read may find new commits.
func (s *Shipper) publishOutboxBacklog(ctx context.Context) error {
	for {
		s.loop.Begin()
		next := s.nextSeq
		records, err := s.readAfter(ctx, next-1, maxBatchBytes)
		switch trimmed := errors.Is(err, region.ErrTrimmed); {
		case trimmed && next < s.nextSeq: // The entry was published from memory during the read.
			continue
		case trimmed:
			s.streamVerified = false
			_, err = s.skipTrimmedEntries(ctx, next)
		case err != nil:
			return fmt.Errorf("read the outbox after %d: %w", next-1, err)
		case len(records) == 0:
			return nil
		default:
			err = s.publishOutboxPage(ctx, records)
		}
		if err != nil || s.nextSeq > s.outboxHead {
			return err
		}
		if _, err := s.readBounds(ctx); err != nil {
			return err
		}
	}
}

// publishOutboxPage publishes those of records that were not published from memory while they were read.
func (s *Shipper) publishOutboxPage(ctx context.Context, records []region.EncodedEntry) error {
	records = slices.DeleteFunc(records, func(r region.EncodedEntry) bool { return r.Seq < s.nextSeq })
	s.metrics.outboxReads.Add(float64(len(records)))
	highWater := s.nextSeqHighWater
	next, err := s.publish(ctx, s.nextSeq, records)
	if next > highWater {
		s.loop.End(nil)
	}
	return err
}

// publish appends records, whose first sequence is next, to the stream. It returns the next sequence to publish.
func (s *Shipper) publish(ctx context.Context, next uint64, records []region.EncodedEntry) (uint64, error) {
	if len(records) == 0 {
		return next, nil
	}
	if err := s.log.Stream.Publish(ctx, records); err != nil {
		if s.failedPublishSeq != next {
			s.failedPublishSeq, s.publishFailures = next, 0
		}
		s.publishFailures++
		s.streamVerified = false
		return next, err
	}
	for _, r := range records {
		s.metrics.publishedBytes.Add(float64(len(r.Payload)))
		trace.LogEntryStage(s.cfg.Logger, r.Traced, region.EntryShipped, s.log.Origin, r.Seq)
	}
	s.metrics.publishedEntries.Add(float64(len(records)))
	next += uint64(len(records))
	s.setNextSeq(next)
	return next, nil
}

// setNextSeq records the next sequence number to publish. It resets the retry backoff only if that number is a new
// maximum, because republishing old entries to a rebuilt stream is not progress.
func (s *Shipper) setNextSeq(next uint64) {
	s.nextSeq = next
	if next > s.nextSeqHighWater {
		s.nextSeqHighWater, s.backoff = next, s.cfg.RetryMin
	}
	s.metrics.nextSeq.Set(float64(next))
}
