package audit

import (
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
	header         *history.Header
	ops            []*operation
	cells          *cells
	state          *State
	searchTimeout  time.Duration // the time limit of the linearizability search for one handle (unique name)
	lost           crdt.Vector   // the last surviving entry of each log whose region lost its disks
	lostAtRecovery crdt.Vector   // the last entry of each lost log that peers had when its region recovered; a backup may add more later
	lostWrites     []LostWrite
	appliedBatches map[*multiOp]bool // the batches that are part of the final state

	bar *progress.Bar

	finalProperties                       []Property // the guarantees that are checked against the regions' final state
	reads, readYourWrites, monotonicReads Property   // the guarantees that are checked against responses during the run
	causality, handles, ledgers           Property
	conditions, batches                   Property
}

// Check compares history h with the regions' final state and writes a progress bar to out. Violations are listed in the
// report; an error means that the history or a response is malformed.
func Check(h *history.History, state *State, out io.Writer) (*Report, error) {
	j, err := newChecker(h, state)
	if err != nil {
		return nil, err
	}
	j.bar = progress.Start(out, "operations checked", progressPasses*len(j.ops))
	defer j.bar.End()
	for _, o := range j.ops {
		if p := j.finalProperty(o.Class); p != nil && o.mayHaveWritten() {
			p.count(o)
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
	j.checkConditions()
	report := j.report()
	report.Operations = len(h.Records) // a batch counts as one operation
	return report, nil
}

func newChecker(h *history.History, state *State) (*checker, error) {
	ops, err := parseHistory(h)
	if err != nil {
		return nil, err
	}
	markDelayed(ops, state.Skew)
	if state.Lost != nil {
		discardRolledBack(ops, state)
	}
	j := &checker{header: &h.Header, ops: ops, cells: newCells(ops, state.Skew), state: state, searchTimeout: linearizationTimeout}
	if state.Lost == nil {
		j.lost = j.inferLostLogs()
	} else {
		j.lost = j.lostLogs()
	}
	j.lostAtRecovery = j.lostLogsAtRecovery()
	j.initProperties()
	return j, nil
}

// progressPasses is the number of passes over the operations that the progress bar counts: reads, sessions and
// causality. They take nearly all of the time.
const progressPasses = 3

// initProperties sets the name, unit and description of each property.
func (j *checker) initProperties() {
	j.finalProperties = finalProperties()
	for p, words := range map[*Property][3]string{
		&j.reads:          {"answers", "reads", "a read shows all that its version vector claims"},
		&j.readYourWrites: {"own writes", "reads", "clients read what they wrote"},
		&j.monotonicReads: {"reads go on", "answers", "clients are never shown less than before"},
		&j.causality:      {"causes", "answers", "no effect is seen before its cause"},
		&j.handles:        {"handles", "operations", "the operations on a handle are linearizable"},
		&j.ledgers:        {"books", "writes", "the events committed are those acknowledged, and accounted for"},
		&j.conditions:     {"conditions", "writes", "a write with If-Match is refused if its record is gone"},
		&j.batches:        {"batches", "batches", "all lines of a batch are shown or none, names and their accounts too"},
	} {
		p.Name, p.Unit, p.Promise = words[0], words[1], words[2]
	}
}

func (j *checker) report() *Report {
	all := slices.Concat(j.finalProperties[:alwaysReported], []Property{j.reads, j.readYourWrites, j.monotonicReads, j.causality, j.handles, j.ledgers})
	for _, p := range slices.Concat(j.finalProperties[alwaysReported:], []Property{j.conditions, j.batches}) {
		if p.Checked > 0 || p.Violated > 0 {
			all = append(all, p)
		}
	}
	return &Report{Run: j.header.RunID, LostWrites: j.lostWrites, Properties: all}
}

// finalStateProperty returns the Property under which a wrong final value of the data class is reported. It returns nil
// for handles, which are checked for linearizability instead.
func (j *checker) finalProperty(class workload.DataClass) *Property {
	if class == workload.Handle {
		return nil
	}
	return &j.finalProperties[slices.IndexFunc(j.finalProperties, func(p Property) bool { return p.Name == PropertyOf(class) })]
}

// checkFinalState checks each final read as a response that must reflect every write, and compares the regions with
// each other (I7).
func (j *checker) checkFinalState() {
	all := j.state.Vector.Clone()
	for _, o := range j.ops {
		all.Join(o.seen) // every log entry that any client has seen must still exist at the end
	}
	last := j.finalObservation(j.withoutLost(all))
	wrong := map[cellID]bool{} // the records for which a violation was already reported
	for i := range j.state.FinalReads {
		a := &j.state.FinalReads[i]
		p, at := j.finalProperty(a.Class), cellID{a.Class, a.Key, ""}
		if p == nil || wrong[at] {
			continue
		}
		if f := j.cells.check(at, &a.body, last); f != nil {
			wrong[at] = true
			p.addViolation(fmt.Sprintf("%v: %s %s; all show %s", at, a.Region, f.text, j.state.describeRecord(a.Class, a.Key)), f.ops...)
		}
	}
	j.checkRegionsEqual(wrong, last)
	for _, class := range workload.Classes() {
		if across := rulesOf(class).checkAcrossCells; across != nil {
			across(j, wrong)
		}
	}
}

// finalObservation returns the constraints on the reads of the final state: they must reflect the version vector claim,
// and may reflect any write of the history.
func (j *checker) finalObservation(claim crdt.Vector) observation {
	since := func(t time.Time) int64 { return int64(t.Sub(j.header.StartedAt)) }
	return observation{vector: claim, sentBefore: math.MaxInt64, from: since(j.state.From), to: since(j.state.To)}
}

// checkRegionsEqual reports records that differ between regions, unless they may have expired while they were read.
func (j *checker) checkRegionsEqual(wrong map[cellID]bool, last observation) {
	first := map[cellID]*FinalRead{}
	for i := range j.state.FinalReads {
		a := &j.state.FinalReads[i]
		at := cellID{a.Class, a.Key, ""}
		p := j.finalProperty(a.Class)
		switch {
		case p == nil || wrong[at] || j.cells.deletable[at].mayExpireDuring(last):
		case first[at] == nil:
			first[at] = a
		case !first[at].same(a):
			wrong[at] = true
			p.addViolation(fmt.Sprintf("%v: the regions differ: %s", at, j.state.describeRecord(a.Class, a.Key)))
		}
	}
}

// checkReads checks every read against the version vector of its response.
func (j *checker) checkReads() {
	for _, o := range j.ops {
		j.bar.Step()
		if !o.isRead() || !o.ok() || o.Class == workload.Handle {
			continue
		}
		j.reads.Checked++
		if f := j.checkRead(o, o.seen); f != nil && !f.premature {
			j.reads.addViolation(fmt.Sprintf("%v %s; its vector is %v", o.recordID(), f.text, o.seen), append(f.ops, o)...)
		}
	}
}

// checkRead checks that the response to the read o reflects every write covered by the given version vector.
func (j *checker) checkRead(o *operation, claim crdt.Vector) *mismatch {
	return j.cells.check(o.recordID(), &o.body, observation{vector: claim, sentBefore: o.EndNanos, from: o.StartNanos, to: o.EndNanos})
}
