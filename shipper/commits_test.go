package shipper

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/region"
)

// timedStream records the time and the entries of each publish. It replaces JetStream, which cannot run on a simulated clock.
type timedStream struct {
	Stream
	start     time.Time
	publishes []string
}

func (s *timedStream) Publish(_ context.Context, entries []region.EncodedEntry) error {
	var seqs []uint64
	for _, e := range entries {
		seqs = append(seqs, e.Seq)
	}
	s.publishes = append(s.publishes, fmt.Sprint(time.Since(s.start), seqs))
	return nil
}

func TestPublishCommits_DelaysOnlyEntriesThatMayWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		commits, stream := make(chan region.EncodedEntry, 64), &timedStream{start: time.Now()}
		s, err := New(Config{StreamCheckInterval: 105 * time.Millisecond, Logger: slog.New(slog.DiscardHandler)}, commits, prometheus.NewRegistry())
		if err != nil {
			t.Fatal(err)
		}
		s.log.Stream = stream
		go func() {
			const urgentSeq = 6
			for i, at := range []time.Duration{0, 1, 2, 8, 10, 11, 12, 100, 101} {
				time.Sleep(at*time.Millisecond - time.Since(stream.start))
				commits <- region.EncodedEntry{Seq: uint64(i + 1), MayShipLater: i+1 != urgentSeq}
			}
		}()
		_, err = s.publishCommits(t.Context(), 1)
		want := []string{
			"0s [1]",
			"9ms [2 3 4]", // Later entries do not postpone the timer.
			"11ms [5 6]",  // An urgent entry takes the earlier ones along.
			"20ms [7]",    // The timer publishes the last entry of a burst.
			"100ms [8]",   // An idle shipper publishes at once.
			"105ms [9]",   // A check of the stream leaves no entry behind.
		}
		if err != nil || !slices.Equal(stream.publishes, want) {
			t.Errorf("published %q, %v, want %q", stream.publishes, err, want)
		}
	})
}
