package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// generationScenarios returns the possible scenarios for a profile, prefs or a text: one for each deletion that may be
// the latest, one for an expiry, and one without any deletion. In each, only writes that observed the deletion survive.
func (m *deletableRecord) generationScenarios(s observation) (fates []deletionScenario) {
	latest := m.latestDeletions(s)
	if !slices.ContainsFunc(latest, s.mustInclude) {
		fates = append(fates, func(*operation) writeStatus { return writeSurvives })
	}
	for _, d := range latest {
		fates = append(fates, scenarioAfterDeletion(d))
	}
	ends := m.possiblyExpired(s)
	fates = slices.DeleteFunc(fates, func(f deletionScenario) bool { // an expired generation is covered by the expiry scenario below
		return slices.ContainsFunc(ends, func(setter *operation) bool { return m.mustHaveExpired(setter, s, f) })
	})
	if len(ends) > 0 {
		fates = append(fates, m.scenarioAfterExpiry(ends, slices.DeleteFunc(latest, func(d *operation) bool { return !s.mustInclude(d) })))
	}
	return fates
}

// scenarioAfterDeletion returns the scenario in which d is the latest deletion.
func scenarioAfterDeletion(d *operation) deletionScenario {
	return func(w *operation) writeStatus {
		switch {
		case w.happenedAfter(d) || w.survivedDeletion(d):
			return writeSurvives
		case w.mayHaveObserved(d) || inUnsyncedEpoch(w) && !d.happenedAfter(w):
			return writeUncertain
		}
		return writeDeleted
	}
}

// scenarioAfterExpiry returns the scenario in which the latest deletion was caused by the expiry of one of the given
// setters, not by a client. The parameter deletions lists the client deletions that certainly took effect.
func (m *deletableRecord) scenarioAfterExpiry(ends, deletions []*operation) deletionScenario {
	return func(w *operation) writeStatus {
		switch {
		case slices.ContainsFunc(deletions, func(d *operation) bool { return d.happenedAfter(w) }):
			return writeDeleted
		case m.survives(w, ends):
			return writeSurvives
		case w.outcomeUnknown() || inUnsyncedEpoch(w) || slices.ContainsFunc(ends, func(setter *operation) bool { return m.mayFollow(w, setter) }):
			return writeUncertain
		}
		return writeDeleted
	}
}

// survivedDeletion reports whether the response to text edit o covers deletion d and still shows the word that o
// inserted.
func (o *operation) survivedDeletion(d *operation) bool {
	return o.mayShowLater() && o.ok() && d.isLogged() && o.seen.Covers(d.seen) && slices.Contains(workload.Words(o.body.Text), o.arg.Insert)
}

// inUnsyncedEpoch reports whether w was written by a region that had not synced with any peer since it started. Such a
// write survives a concurrent deletion if the write has the later stamp.
func inUnsyncedEpoch(w *operation) bool { return w.logHead.origin.Unsynced() }
