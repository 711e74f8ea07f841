package applier

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
)

// relaySchedule schedules the relayed logs round-robin, one page per turn. At most one worker reads a log at a time.
type relaySchedule map[crdt.Origin]*logReadSchedule

type logReadSchedule struct {
	lastReadStart  time.Time // when the last read of a page of this log began
	nextReadAt     time.Time // earliest time at which the next page may be read
	readInProgress bool
}

// beginNextRead chooses the next log to read, and marks it as being read. Among the wanted logs whose retry delay has
// passed, it takes the least recently read.
func (t relaySchedule) beginNextRead(wanted []position.RelayRequest, now time.Time) (next position.RelayRequest, ok bool) {
	var best *logReadSchedule
	for _, w := range wanted {
		if t[w.Origin] == nil {
			t[w.Origin] = &logReadSchedule{}
		}
		log := t[w.Origin]
		if !log.readInProgress && !now.Before(log.nextReadAt) && (best == nil || log.lastReadStart.Before(best.lastReadStart)) {
			next, best = w, log
		}
	}
	if best == nil {
		return next, false
	}
	best.readInProgress, best.lastReadStart = true, now
	return next, true
}

// finishRead marks log as no longer being read. due is the earliest time for its next read.
func (t relaySchedule) finishRead(log crdt.Origin, due time.Time) {
	t[log].readInProgress, t[log].nextReadAt = false, due
}

// prune removes and returns the idle logs that no longer need relaying. A log stays until its retry delay has passed,
// so that adding it again cannot skip the delay.
func (t relaySchedule) prune(wanted []position.RelayRequest, now time.Time) (removed []crdt.Origin) {
	for log, turn := range t {
		idle := !turn.readInProgress && !now.Before(turn.nextReadAt)
		if idle && !slices.ContainsFunc(wanted, func(w position.RelayRequest) bool { return w.Origin == log }) {
			delete(t, log)
			removed = append(removed, log)
		}
	}
	return removed
}
