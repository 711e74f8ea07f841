package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/region"
)

// AddLossToDeletion records that a region lists the record, or a write to it, as lost to a deletion or an expiry.
func (s *FinalState) AddLossToDeletion(class, key string) {
	id := valueID{key: key}
	if id.class.UnmarshalText([]byte(class)) != nil {
		return // No history has operations of this class.
	}
	if s.listedAsLost == nil {
		s.listedAsLost = map[valueID]bool{}
	}
	s.listedAsLost[id] = true
}

// readConflicts adds the conflicts of the region r to state. Only a history with expiries needs them.
func (a *stateReader) readConflicts(r *client.Client, state *FinalState) error {
	more := slices.ContainsFunc(a.History.Records, func(r history.Record) bool { return r.Expires != "" })
	for before := ""; more; {
		var page struct{ Conflicts []region.Conflict }
		if err := r.Get("/conflicts?limit=200"+before, &page); err != nil {
			return fmt.Errorf("%s: %w", r.Name, err)
		}
		for _, c := range page.Conflicts {
			if before = "&before=" + c.ID.String(); c.Field == "" && string(c.Winner.Value) == "null" {
				state.AddLossToDeletion(c.Class, c.Key)
			}
		}
		more = len(page.Conflicts) > 0
	}
	return nil
}

// checkVisibleOrListed checks expiry property 5 on the final value a of a record: a write with an expiry in the future
// is visible, has been replaced or deleted, or its record is listed at /conflicts.
func (j *checker) checkVisibleOrListed(id valueID, a *responseBody, s observation) *mismatch {
	m := j.writeIndex.deletableRecords[id]
	if m == nil || j.finalState.listedAsLost[id] || m.maxClockSkew >= int64(UnboundedClockSkew) || slices.ContainsFunc(m.writes, j.mayGoUnlisted) {
		return nil
	}
	wrong := m.checkScenario(func(w *operation) writeSurvival {
		if m.isUnexpiredAndUndeleted(w, s) {
			return writeSurvives
		}
		return writeMaySurvive
	}, j.writeIndex.byRecord[id], a, s)
	if wrong != nil {
		wrong.text = "(no region lists the record at /conflicts) " + wrong.text
		wrong.relatedOps = append(wrong.relatedOps, m.expirySetters...)
	}
	return wrong
}

// mayGoUnlisted reports whether w may come from a database that has been lost or restored, together with its conflicts.
func (j *checker) mayGoUnlisted(w *operation) bool {
	log := w.servingLogHead.origin
	return w.outcomeUnknown() || log.Unsynced() || w.producesEvent() && j.finalState.Epochs[log.Region] != log.Epoch
}

// isUnexpiredAndUndeleted reports whether w sets an expiry after the read s, and no client has since shortened that
// expiry or deleted the record.
func (m *deletableRecord) isUnexpiredAndUndeleted(w *operation, s observation) bool {
	passes := func(setter *operation) bool { return setter.expiryNanos <= s.readEnd+m.maxClockSkew }
	mayShorten := func(setter *operation) bool {
		passedEarlier := setter.expiryNanos < w.StartNanos-m.maxClockSkew && !setter.mayHaveObserved(w)
		return passes(setter) && !w.happenedAfter(setter) && !passedEarlier
	}
	return w.Expires != "" && !passes(w) && s.mustInclude(w) && !slices.ContainsFunc(m.expirySetters, mayShorten) &&
		!slices.ContainsFunc(m.deletions, func(d *operation) bool { return !w.happenedAfter(d) })
}
