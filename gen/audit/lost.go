package audit

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

// LostWrite is an acknowledged write that was lost with the disks of the only region that stored it. X-Ack: local
// permits that.
type LostWrite struct {
	history.Record
	AgeAtLoss time.Duration `json:"age_ns"` // how long the region kept responding to clients after it acknowledged this write
}

// findLastSurvivingSeqs returns the last surviving entry of each log that a disk loss may have truncated.
func (j *checker) findLastSurvivingSeqs() crdt.Vector {
	lost := crdt.Vector{}
	for _, o := range j.ops {
		for log := range o.responseVector {
			if log.Epoch != j.finalState.Epochs[log.Region] && j.finalState.LogMayBeTruncated(log) {
				lost[log] = j.finalState.Vector[log]
			}
		}
	}
	return lost
}

// inferLastSurvivingSeqs returns the last surviving entry of each log whose region lost its disks. Only a disk loss resets a
// region's write counts (its ledger). A count below the number of surviving writes of any class therefore reveals the
// loss, and so does a write that is older than all counts of its region. Handles are left out, because their leader counts them.
func (j *checker) inferLastSurvivingSeqs() crdt.Vector {
	type classInLog struct {
		log   crdt.Origin
		class string
	}
	uncounted, firstCountedEpoch := map[classInLog]int64{}, map[string]uint32{}
	forEachOwnRow(j.header.InitialLedgers, func(log crdt.Origin, row region.LedgerRow) {
		uncounted[classInLog{log, row.Class}] += row.Committed
	})
	forEachOwnRow(j.finalState.Ledgers, func(log crdt.Origin, row region.LedgerRow) {
		uncounted[classInLog{log, row.Class}] -= row.Committed
		if first, found := firstCountedEpoch[log.Region]; row.Committed > 0 && (!found || log.Epoch < first) {
			firstCountedEpoch[log.Region] = log.Epoch
		}
	})
	for _, o := range j.ops {
		head := o.servingLogHead
		first, found := firstCountedEpoch[head.origin.Region]
		predatesLedger := !found || head.origin.Epoch < first
		if o.isCertainlyInLog() && o.Class != workload.Handle && (head.seq <= j.finalState.Vector[head.origin] || predatesLedger) {
			uncounted[classInLog{head.origin, o.Class.String()}]++
		}
	}
	lost := crdt.Vector{}
	for of, n := range uncounted {
		if n > 0 && of.log.Epoch < j.finalState.Epochs[of.log.Region] {
			lost[of.log] = j.finalState.Vector[of.log]
		}
	}
	return lost
}

// findLogEndsAtRecovery returns how much of each lost log the peers had shown to clients when the log's region
// recovered. A backup may bring back more entries later.
func (j *checker) findLogEndsAtRecovery() crdt.Vector {
	ended, absent := map[crdt.Origin]int64{}, crdt.Vector{}
	for log := range j.lastSurvivingSeqs {
		ended[log], absent[log] = math.MaxInt64, 0
		for _, o := range j.ops {
			if lastEpoch(o.responseVector, log.Region) > log.Epoch {
				ended[log] = min(ended[log], o.EndNanos)
			}
		}
	}
	for _, o := range j.ops {
		for log, end := range ended {
			if o.ServedBy != log.Region && o.EndNanos < end {
				absent[log] = max(absent[log], o.responseVector[log])
			}
		}
	}
	return absent
}

func lastEpoch(v crdt.Vector, region string) (epoch uint32) {
	for log := range v {
		if log.Region == region {
			epoch = max(epoch, log.Epoch)
		}
	}
	return epoch
}

// discardRolledBackEntries corrects the history after an undetected restore, which makes a region reuse sequence
// numbers. Rolled-back writes get an unknown outcome, and their log entries are removed from all version vectors.
func discardRolledBackEntries(ops []*operation, state *FinalState) {
	byLog := map[crdt.Origin][]*operation{} // for each log, the operations that its region served while writing that log
	for _, o := range ops {
		if o.responseVector != nil && state.LogMayBeTruncated(o.servingLogHead.origin) {
			byLog[o.servingLogHead.origin] = append(byLog[o.servingLogHead.origin], o)
		}
	}
	for log, responses := range byLog {
		lastKept := uint64(math.MaxUint64) // log entries above this sequence number are known to be rolled back
		if log.Epoch == state.Epochs[log.Region] {
			lastKept = state.Vector[log]
		}
		shown := lastSeqShownByPeers(ops, log)
		later := slices.SortedFunc(slices.Values(responses), func(a, b *operation) int { return cmp.Compare(b.StartNanos, a.StartNanos) })
		for _, o := range slices.SortedFunc(slices.Values(responses), func(a, b *operation) int { return cmp.Compare(b.EndNanos, a.EndNanos) }) {
			for ; later[0].StartNanos > o.EndNanos; later = later[1:] { // the slice never becomes empty, because the loop stops at o itself
				lastKept = min(lastKept, max(later[0].maxLogSeqAtStart(), shown(later[0].StartNanos)))
			}
			o.discardEntriesAfter(log, lastKept)
		}
	}
}

// lastSeqShownByPeers returns a lookup function. For a given time, it returns the highest sequence number of log that
// any other region's response had covered.
func lastSeqShownByPeers(ops []*operation, log crdt.Origin) func(before int64) uint64 {
	ends, seqs := []int64{}, []uint64{0}
	for _, o := range slices.SortedFunc(slices.Values(ops), func(a, b *operation) int { return cmp.Compare(a.EndNanos, b.EndNanos) }) {
		if o.ServedBy != log.Region && o.Class != workload.Handle && o.responseVector[log] > seqs[len(ends)] { // handles are skipped: their responses carry the leader's version vector, not the serving region's
			ends, seqs = append(ends, o.EndNanos), append(seqs, o.responseVector[log])
		}
	}
	return func(before int64) uint64 {
		n, _ := slices.BinarySearch(ends, before)
		return seqs[n]
	}
}

// maxLogSeqAtStart returns an upper bound for the length of the serving region's log when o was sent.
func (o *operation) maxLogSeqAtStart() uint64 {
	if o.producesEvent() {
		return o.servingLogHead.seq - 1
	}
	return o.servingLogHead.seq
}

// discardEntriesAfter removes the entries of log after lastKept from the operation's version vectors. If the operation
// is itself a discarded write with X-Ack: local, its outcome becomes unknown.
func (o *operation) discardEntriesAfter(log crdt.Origin, lastKept uint64) {
	if o.servingLogHead.seq <= lastKept {
		return
	}
	o.originalResponseVector = o.responseVector.Clone()
	o.responseVector[log] = lastKept
	if sent := o.minVector(); sent[log] > lastKept { // the request's X-Min-Version-Vector covered the rolled-back entries too
		sent[log] = lastKept
		o.MinVector = sent.String()
	}
	if o.mayHaveWritten() && cmp.Or(o.AckLevel, "local") == "local" {
		o.Outcome = measure.Unknown
	}
}

// checkLostWrites finds the acknowledged writes that were lost with disks. Losing a write with X-Ack: peer is a
// violation, because a peer stored it. Text edits are exempt, because their responses do not reveal their exact log
// position.
func (j *checker) checkLostWrites() {
	last := map[crdt.Origin]int64{}
	for _, o := range j.ops {
		last[o.servingLogHead.origin] = max(last[o.servingLogHead.origin], o.EndNanos)
	}
	for _, o := range j.ops {
		end, lost := j.lastSurvivingSeqs[o.servingLogHead.origin]
		switch {
		case !lost || o.servingLogHead.seq <= end || !o.mayHaveWritten():
		case o.Class == workload.Handle || rulesOf(o.Class).mayShowLaterWrites || cmp.Or(o.AckLevel, "local") == "local":
			if o.producesEvent() {
				j.lostWrites = append(j.lostWrites, LostWrite{Record: *o.Record, AgeAtLoss: time.Duration(last[o.servingLogHead.origin] - o.EndNanos)})
			}
		default:
			j.finalStateProperty(o.Class).addViolation(fmt.Sprintf("%v: a write with X-Ack: %s is lost with the disks of %s", o.recordID(), o.AckLevel, o.ServedBy), o)
		}
	}
}

// withoutLostEntries lowers the version vector v, in place, to exclude log entries that were lost with disks, and
// returns it.
func (j *checker) withoutLostEntries(v crdt.Vector) crdt.Vector {
	return clampVector(v, j.lastSurvivingSeqs)
}

func clampVector(v, maxSeqs crdt.Vector) crdt.Vector {
	for log, end := range maxSeqs {
		if v[log] > end {
			v[log] = end
		}
	}
	return v
}
