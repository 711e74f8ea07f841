package audit

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/progress"
)

// checker holds the inputs and the accumulated results of checking one history.
type checker struct {
	header               *history.Header
	ops                  []*operation
	writeIndex           *writeIndex
	finalState           *FinalState
	linearizationTimeout time.Duration // the time limit of the linearizability search for one handle (unique name)
	lastSurvivingSeqs    crdt.Vector   // the last surviving entry of each log whose region lost its disks
	logEndsAtRecovery    crdt.Vector   // how much of each lost log the peers had when the log's region recovered
	lostWrites           []LostWrite
	appliedBatches       map[*atomicRequest]bool // the batches that are part of the final state

	progressBar *progress.Bar

	finalStateProperties                            []Property // the guarantees that are checked against the regions' final state
	readConsistency, readYourWrites, monotonicReads Property   // the guarantees that are checked against responses during the run
	causality, handleLinearizability, ledgerBalance Property
	conditionalWrites, batchAtomicity               Property
}

// Check compares history h with the regions' final state and writes a progress bar to out. Violations are listed in the
// report; an error means that the history or a response is malformed.
func Check(h *history.History, state *FinalState, out io.Writer) (*Report, error) {
	j, err := newChecker(h, state)
	if err != nil {
		return nil, err
	}
	j.progressBar = progress.Start(out, "operations checked", numProgressBarPasses*len(j.ops))
	defer j.progressBar.End()
	for _, o := range j.ops {
		if p := j.finalStateProperty(o.Class); p != nil && o.mayHaveWritten() {
			p.countChecked(o)
		}
	}
	j.checkLostWrites()
	j.checkFinalState()
	j.checkReads()
	j.checkSessions()
	j.checkCausality()
	j.checkBatches()
	j.checkHandles()
	j.checkLedgers()
	j.checkConditionalWrites()
	report := j.buildReport()
	report.Operations = len(h.Records) // a batch counts as one operation
	return report, nil
}

func newChecker(h *history.History, state *FinalState) (*checker, error) {
	ops, err := parseHistory(h)
	if err != nil {
		return nil, err
	}
	markWritesPastExpiry(ops, state.MaxClockSkew)
	if state.LogMayBeTruncated != nil {
		discardRolledBackEntries(ops, state)
	}
	j := &checker{header: &h.Header, ops: ops, writeIndex: newWriteIndex(ops, state.MaxClockSkew), finalState: state, linearizationTimeout: linearizationTimeout}
	if state.LogMayBeTruncated == nil {
		j.lastSurvivingSeqs = j.inferLastSurvivingSeqs()
	} else {
		j.lastSurvivingSeqs = j.findLastSurvivingSeqs()
	}
	j.logEndsAtRecovery = j.findLogEndsAtRecovery()
	j.initProperties()
	return j, nil
}

// numProgressBarPasses is the number of passes over the operations that the progress bar counts: reads, sessions and
// causality. They take nearly all of the time.
const numProgressBarPasses = 3

// initProperties sets the name, unit and description of each property.
func (j *checker) initProperties() {
	j.finalStateProperties = finalStateProperties()
	for p, words := range map[*Property][3]string{
		&j.readConsistency:       {"answers", "reads", "a read shows all that its version vector claims"},
		&j.readYourWrites:        {"own writes", "reads", "clients read what they wrote"},
		&j.monotonicReads:        {"reads go on", "answers", "clients are never shown less than before"},
		&j.causality:             {"causes", "answers", "no effect is seen before its cause"},
		&j.handleLinearizability: {"handles", "operations", "the operations on a handle are linearizable"},
		&j.ledgerBalance:         {"books", "writes", "the events committed are those acknowledged, and accounted for"},
		&j.conditionalWrites:     {"conditions", "writes", "a write with If-Match is refused if its record is gone"},
		&j.batchAtomicity:        {"batches", "batches", "all lines of a batch are shown or none, names and their accounts too"},
	} {
		p.Name, p.CountUnit, p.Promise = words[0], words[1], words[2]
	}
}

func (j *checker) buildReport() *Report {
	all := slices.Concat(j.finalStateProperties[:numAlwaysReportedProperties], []Property{j.readConsistency, j.readYourWrites, j.monotonicReads, j.causality, j.handleLinearizability, j.ledgerBalance})
	for _, p := range slices.Concat(j.finalStateProperties[numAlwaysReportedProperties:], []Property{j.conditionalWrites, j.batchAtomicity}) {
		if p.NumChecked > 0 || p.NumViolations > 0 {
			all = append(all, p)
		}
	}
	return &Report{RunID: j.header.RunID, LostWrites: j.lostWrites, Properties: all}
}

// finalStateProperty returns the Property under which a wrong final value of the data class is reported. It returns nil
// for handles, which are checked for linearizability instead.
func (j *checker) finalStateProperty(class workload.DataClass) *Property {
	if class == workload.Handle {
		return nil
	}
	return &j.finalStateProperties[slices.IndexFunc(j.finalStateProperties, func(p Property) bool { return p.Name == PropertyNameOf(class) })]
}

// checkFinalState checks that the final state reflects every write and is equal in all regions (I7).
func (j *checker) checkFinalState() {
	all := j.finalState.Vector.Clone()
	for _, o := range j.ops {
		all.Join(o.responseVector) // every log entry that any client has seen must still exist at the end
	}
	last := j.finalObservation(j.withoutLostEntries(all))
	wrong := map[valueID]bool{} // the records for which a violation was already reported
	for i := range j.finalState.FinalReads {
		a := &j.finalState.FinalReads[i]
		p, at := j.finalStateProperty(a.Class), valueID{a.Class, a.Key, ""}
		if p == nil || wrong[at] {
			continue
		}
		if f := cmp.Or(j.writeIndex.checkResponse(at, &a.body, last), j.checkVisibleOrListed(at, &a.body, last)); f != nil {
			wrong[at] = true
			p.addViolation(fmt.Sprintf("%v: %s %s; all show %s", at, a.Region, f.text, j.finalState.describeRecord(a.Class, a.Key)), f.relatedOps...)
		}
	}
	j.checkRegionsEqual(wrong, last)
	for _, class := range workload.Classes() {
		if across := rulesOf(class).checkWholeRecords; across != nil {
			across(j, wrong)
		}
	}
}

// finalObservation describes a read of the final state. The read must reflect vector, and may reflect any write.
func (j *checker) finalObservation(vector crdt.Vector) observation {
	since := func(t time.Time) int64 { return int64(t.Sub(j.header.StartedAt)) }
	return observation{vector: vector, writesSentBefore: math.MaxInt64, readStart: since(j.finalState.ReadStart), readEnd: since(j.finalState.ReadEnd)}
}

// checkRegionsEqual reports records that differ between regions, unless they may have expired while they were read.
func (j *checker) checkRegionsEqual(alreadyReported map[valueID]bool, finalRead observation) {
	first := map[valueID]*FinalRead{}
	for i := range j.finalState.FinalReads {
		a := &j.finalState.FinalReads[i]
		at := valueID{a.Class, a.Key, ""}
		p := j.finalStateProperty(a.Class)
		switch {
		case p == nil || alreadyReported[at] || j.writeIndex.deletableRecords[at].mayExpireDuring(finalRead):
		case first[at] == nil:
			first[at] = a
		case !first[at].sameResultAs(a):
			alreadyReported[at] = true
			p.addViolation(fmt.Sprintf("%v: the regions differ: %s", at, j.finalState.describeRecord(a.Class, a.Key)))
		}
	}
}

// checkReads checks every read against the version vector of its response.
func (j *checker) checkReads() {
	for _, o := range j.ops {
		j.progressBar.Step()
		if !o.isRead() || !o.succeeded() || o.Class == workload.Handle {
			continue
		}
		j.readConsistency.NumChecked++
		if f := j.checkRead(o, o.responseVector); f != nil && !f.showsUnsentWrite {
			j.readConsistency.addViolation(fmt.Sprintf("%v %s; its vector is %v", o.recordID(), f.text, o.responseVector), append(f.relatedOps, o)...)
		}
	}
}

// checkRead checks that the response to the read o reflects every write covered by the given version vector.
func (j *checker) checkRead(o *operation, vector crdt.Vector) *mismatch {
	return j.writeIndex.checkResponse(o.recordID(), &o.responseBody, observation{vector: vector, writesSentBefore: o.EndNanos, readStart: o.StartNanos, readEnd: o.EndNanos})
}

// StaleReads returns the reads that miss a write covered by the required version vector. It checks only the reads that
// pass the filter wanted.
func StaleReads(h *history.History, required crdt.Vector, wanted func(*history.Record) bool) (stale []*history.Record, err error) {
	ops, err := parseHistory(h)
	if err != nil {
		return nil, err
	}
	j := &checker{writeIndex: newWriteIndex(ops, DefaultMaxClockSkew)}
	for _, o := range ops {
		if o.isRead() && o.succeeded() && o.Class != workload.Handle && wanted(o.Record) {
			if f := j.checkRead(o, required); f != nil && !f.showsUnsentWrite {
				stale = append(stale, o.Record)
			}
		}
	}
	return stale, nil
}
