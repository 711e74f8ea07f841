package applier

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// maxFallbackBackoff is the maximum delay between sessions while the peer's /log is read instead of its stream.
const maxFallbackBackoff = 500 * time.Millisecond

// needsFallback reports whether a session ended because its stream is unusable, not because of the
// link, an entry or this region's database. That includes unknown errors: JetStream has many for a
// full disk.
func needsFallback(cause string) bool {
	return slices.Contains([]string{causeConsumerDeleted, causeNoLog, causePositionAhead, causeStreamBehind, causeOther}, cause)
}

// readFallback reads the peer's /log up to the head that the peer has reported. This is not left to the relay, which
// could detect a broken stream only by a timeout, and would fetch entries twice whenever the local database is slow.
func (a *Applier) readFallback(ctx context.Context) error {
	head := a.cfg.Head(a.cfg.Peer)
	_, err := a.readLog(ctx, storedTail(a.sink, head.Origin), head, false)
	return err
}

// readLog reads the peer's /log from position at up to position to, delivers the entries, and returns the new position.
// If gap is true, the peer also checks its stream for the missing entry.
func (a *Applier) readLog(ctx context.Context, at logTail, to region.Position, gap bool) (logTail, error) {
	for at.seq < to.Seq {
		next, err := a.pager.readPage(ctx, a.cfg.Peer, to.Origin, at, gap)
		a.metrics.logReads.Add(float64(next.seq - at.seq))
		if err != nil {
			return next, err
		}
		if next == at {
			return at, fmt.Errorf("%w: %s has nothing after entry %d", errLogRead, a.cfg.Peer, at.seq)
		}
		at = next
	}
	return at, nil
}
