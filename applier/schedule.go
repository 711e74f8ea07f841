package applier

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
)

// relaySchedule schedules the relayed logs round-robin, one page per turn. At most one worker reads a log at a time.
type relaySchedule map[crdt.Origin]*logSchedule

type logSchedule struct {
	lastStarted time.Time // when the log's last turn began
	due         time.Time // earliest time for the log's next turn
	busy        bool
}

// beginTurn picks the log in wanted that is due and has waited longest, and marks it as busy.
func (t relaySchedule) beginTurn(wanted []position.RelayRequest, now time.Time) (next position.RelayRequest, ok bool) {
	var best *logSchedule
	for _, w := range wanted {
		if t[w.Origin] == nil {
			t[w.Origin] = &logSchedule{}
		}
		log := t[w.Origin]
		if !log.busy && !now.Before(log.due) && (best == nil || log.lastStarted.Before(best.lastStarted)) {
			next, best = w, log
		}
	}
	if best == nil {
		return next, false
	}
	best.busy, best.lastStarted = true, now
	return next, true
}

// endTurn marks log as idle, and schedules its next turn for due or later.
func (t relaySchedule) endTurn(log crdt.Origin, due time.Time) {
	t[log].busy, t[log].due = false, due
}

// prune removes and returns the idle logs that are not in wanted. It keeps a log that is not due yet, so that the log's
// retry delay still applies if it is needed again.
func (t relaySchedule) prune(wanted []position.RelayRequest, now time.Time) (removed []crdt.Origin) {
	for log, turn := range t {
		idle := !turn.busy && !now.Before(turn.due)
		if idle && !slices.ContainsFunc(wanted, func(w position.RelayRequest) bool { return w.Origin == log }) {
			delete(t, log)
			removed = append(removed, log)
		}
	}
	return removed
}
