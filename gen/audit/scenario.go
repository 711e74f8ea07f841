package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// deletionWinsScenarios returns the possible outcomes for a record whose deletion wins over concurrent writes. There is
// one scenario for each deletion that may be the latest, one for an expiry, and one without a deletion.
func (m *deletableRecord) deletionWinsScenarios(s observation) (scenarios []deletionScenario) {
	latest := m.latestDeletions(s)
	if !slices.ContainsFunc(latest, s.mustInclude) {
		scenarios = append(scenarios, func(*operation) writeSurvival { return writeSurvives })
	}
	for _, d := range latest {
		scenarios = append(scenarios, scenarioAfterDeletion(d))
	}
	ends := m.possiblyExpiredWrites(s)
	scenarios = slices.DeleteFunc(scenarios, func(f deletionScenario) bool { // these scenarios assume no expiry, so drop those in which the record must have expired
		return slices.ContainsFunc(ends, func(setter *operation) bool { return m.mustHaveExpired(setter, s, f) })
	})
	if len(ends) > 0 {
		scenarios = append(scenarios, m.scenarioAfterExpiry(ends, slices.DeleteFunc(latest, func(d *operation) bool { return !s.mustInclude(d) })))
	}
	return scenarios
}

// scenarioAfterDeletion returns the scenario in which the operation d is the record's latest deletion, so that only the
// writes after it survive.
func scenarioAfterDeletion(d *operation) deletionScenario {
	return func(w *operation) writeSurvival {
		switch {
		case w.happenedAfter(d) || w.survivedDeletion(d):
			return writeSurvives
		case w.mayHaveObserved(d) || inUnsyncedEpoch(w) && !d.happenedAfter(w):
			return writeMaySurvive
		}
		return writeDeleted
	}
}

// scenarioAfterExpiry returns the scenario in which the record was last deleted by an expiry. Any of setters may have
// set that expiry. The client requests in deletions are known to have taken effect.
func (m *deletableRecord) scenarioAfterExpiry(setters, deletions []*operation) deletionScenario {
	return func(w *operation) writeSurvival {
		switch {
		case slices.ContainsFunc(deletions, func(d *operation) bool { return d.happenedAfter(w) }):
			return writeDeleted
		case m.survivesExpiries(w, setters):
			return writeSurvives
		case w.outcomeUnknown() || inUnsyncedEpoch(w) || slices.ContainsFunc(setters, func(setter *operation) bool { return m.mayFollowExpiry(w, setter) }):
			return writeMaySurvive
		}
		return writeDeleted
	}
}

// survivedDeletion reports whether this text edit is known to have survived the deletion d: its response reflects the
// deletion and still shows the inserted word.
func (o *operation) survivedDeletion(d *operation) bool {
	return o.mayShowLaterWrites() && o.succeeded() && d.isCertainlyInLog() && o.responseVector.Covers(d.responseVector) && slices.Contains(workload.SplitWords(o.responseBody.Text), o.requestBody.Insert)
}

// inUnsyncedEpoch reports whether w was written by a region that had not synced with any peer since it started. Such a
// write survives a concurrent deletion if the write has the later stamp.
func inUnsyncedEpoch(w *operation) bool { return w.servingLogHead.origin.Unsynced() }
