package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

// checkLedgers checks the ledgers, in which regions count what became of each write (I9). Every committed event must be
// counted as live, merged, replaced, removed or lost. The number of committed events must also fit the writes in the
// history. Ledgers that were lost with disks are skipped.
func (j *checker) checkLedgers() {
	for _, name := range j.finalState.Regions {
		for _, row := range j.finalState.Ledgers[name] {
			ended := row.Live + row.Merged + row.Superseded + row.Concurrent + row.ClockSkew + row.Removed + row.Lost
			if _, own := logOfLedgerRow(row, name); own && row.Committed != ended {
				j.ledgerBalance.addViolation(fmt.Sprintf("%s has committed %d events of class %s in its log %s, and accounts for %d", name, row.Committed, row.Class, row.Origin, ended))
			}
		}
	}
	for _, class := range workload.Classes() {
		if class == workload.Handle && j.finalState.SkipHandleChecks {
			continue
		}
		low, high := j.eventCountBounds(class)
		high += j.maxExtraEvents(class)
		got := j.countCommittedEvents(j.finalState.Ledgers, class) - j.countCommittedEvents(j.header.InitialLedgers, class)
		if got < low {
			j.ledgerBalance.addViolation(fmt.Sprintf("class %v: the regions have committed %d events, and at least %d were acknowledged", class, got, low))
		}
		if got > high && !j.finalState.HasOtherWriters {
			j.ledgerBalance.addViolation(fmt.Sprintf("class %v: the regions have committed %d events, and at most %d were sent: something counted twice, or another client wrote too", class, got, high))
		}
	}
}

// eventCountBounds returns the minimum and maximum number of events that the history's operations on class can have
// committed.
func (j *checker) eventCountBounds(class workload.DataClass) (low, high int64) {
	anyLedgerLost := len(j.lastSurvivingSeqs) > 0 || slices.ContainsFunc(j.finalState.Vector.Origins(), j.isLedgerLost)
	for _, o := range j.ops {
		if o.Class != class {
			continue
		}
		if !o.mayHaveWritten() || o.succeeded() && (o.Kind == workload.ClaimHandle && o.Status != 201 || o.Kind == workload.ReleaseHandle && o.Status != 200) {
			if class == workload.Handle {
				high++ // any handle request may make a new leader log the handle's state again
			}
			continue
		}
		j.ledgerBalance.countChecked(o)
		if o.succeeded() && class != workload.Handle && j.isLedgerLost(o.servingLogHead.origin) {
			continue
		}
		high++
		if class == workload.Prefs {
			high += int64(max(len(jsonObjectFields(o.RequestBody))-1, 0))
		}
		if o.succeeded() && o.producesEvent() && !(class == workload.Handle && anyLedgerLost) { // skip handles after a disk loss: the leader that counted the write may have lost its counts
			low++
		}
	}
	return low, high
}

// maxReservationAttempts is the assumed limit on how often one batch retries reserving a handle (unique name).
const maxReservationAttempts = 32

// maxExtraEvents returns the most log events of class that regions can have added beyond one per client write.
// Expiries, deletions and handle reservations add such events.
func (j *checker) maxExtraEvents(class workload.DataClass) (n int64) {
	logCount := int64(len(j.finalState.Vector) + len(j.finalState.Regions))
	for key, m := range j.writeIndex.deletableRecords {
		if key.class == class {
			n += m.maxExtraEvents(logCount)
		}
	}
	for _, o := range j.ops {
		if class == workload.Handle && o.Class == class && o.isInBatch() {
			n += 2 * maxReservationAttempts
		}
	}
	return n
}

// isLedgerLost reports whether the event counts of the log are unavailable, because its region lost its disks or was
// removed.
func (j *checker) isLedgerLost(log crdt.Origin) bool {
	_, lost := j.lastSurvivingSeqs[log]
	return lost || !slices.Contains(j.finalState.Regions, log.Region)
}

// countCommittedEvents returns the number of events of class that all regions have committed to their own logs.
func (j *checker) countCommittedEvents(ledgers history.LedgersByRegion, class workload.DataClass) (sum int64) {
	forEachOwnRow(ledgers, func(log crdt.Origin, row region.LedgerRow) {
		if !j.isLedgerLost(log) && row.Class == class.String() {
			sum += row.Committed
		}
	})
	return sum
}

// forEachOwnRow calls visit for each row in which a region counts the events of one of its own logs.
func forEachOwnRow(ledgers history.LedgersByRegion, visit func(crdt.Origin, region.LedgerRow)) {
	for name, rows := range ledgers {
		for _, row := range rows {
			if log, own := logOfLedgerRow(row, name); own {
				visit(log, row)
			}
		}
	}
}

// logOfLedgerRow returns the log that a ledger row describes, and whether that log belongs to the region called name.
func logOfLedgerRow(row region.LedgerRow, name string) (log crdt.Origin, own bool) {
	log, err := crdt.ParseOrigin(row.Origin)
	return log, err == nil && log.Region == name
}
