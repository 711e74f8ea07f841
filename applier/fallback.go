package applier

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// maxFallbackBackoff is the maximum delay before a peer's unusable stream is tried again. Meanwhile the peer's log is
// read over HTTP.
const maxFallbackBackoff = 500 * time.Millisecond

// needsHTTPFallback reports whether cause means that the peer's stream is unusable, so that its log must be read over
// HTTP. Unrecognized errors count too, because JetStream reports a full disk in many different ways.
func needsHTTPFallback(cause string) bool {
	return slices.Contains([]string{restartCauseConsumerDeleted, restartCauseStreamMissing, restartCauseReaderAheadOfStream, restartCauseStreamBehindLog, restartCauseOther}, cause)
}

// catchUpOverHTTP reads the peer's log with GET /log, up to the peer's last reported position. Leaving this to the
// Relay would fetch entries twice, because the Relay cannot distinguish a broken stream from a slow database.
func (a *Applier) catchUpOverHTTP(ctx context.Context) error {
	head := a.cfg.ReportedLogHead(a.cfg.Peer)
	_, err := a.readLogOverHTTP(ctx, storedTail(a.sink, head.Origin), head, false)
	return err
}

// readLogOverHTTP fetches and stores the peer's log entries in the range (at, to], and returns the position reached.
// reportStreamGap asks the peer to check its stream, which has failed to deliver these entries.
func (a *Applier) readLogOverHTTP(ctx context.Context, at logTail, to region.Position, reportStreamGap bool) (logTail, error) {
	for at.seq < to.Seq {
		next, err := a.pageReader.readPage(ctx, a.cfg.Peer, to.Origin, at, reportStreamGap)
		a.metrics.entriesReadOverHTTP.Add(float64(next.seq - at.seq))
		if err != nil {
			return next, err
		}
		if next == at {
			return at, fmt.Errorf("%w: %s has nothing after entry %d", errLogReadFailed, a.cfg.Peer, at.seq)
		}
		at = next
	}
	return at, nil
}
