package away

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// WriteKind classifies a write by its class and acknowledgement level.
type WriteKind struct {
	Class string
	Ack   string // value of the X-Ack header
}

// Values of X-Ack: the write must be stored by the accepting region only, or by a peer as well.
const ackLocal, ackPeer = "local", "peer"

// The classes that are measured by a writeSequence.
const textClass, stockClass = "text", "stock"

// MarshalText encodes the data class and the acknowledgement level, for example "counter peer".
func (k WriteKind) MarshalText() ([]byte, error) { return []byte(k.Class + " " + k.Ack), nil }

func writeKindOf(r *history.Record) WriteKind {
	if r.Class == workload.Handle { // a write to a handle (unique name) is never acknowledged before a peer has stored it
		return WriteKind{r.Class.String(), ackPeer}
	}
	return WriteKind{r.Class.String(), cmp.Or(r.AckLevel, ackLocal)}
}

// allWriteKinds returns the kinds of writes whose losses are counted separately.
func allWriteKinds() (all []WriteKind) {
	for _, class := range append(workload.ClassNames(workload.DefaultClasses()), textClass, stockClass) {
		all = append(all, WriteKind{class, ackLocal}, WriteKind{class, ackPeer})
	}
	return append(all, WriteKind{workload.Handle.String(), ackPeer})
}

// AckedWriteStats counts the writes that a region acknowledged before it failed, and how many were lost. The age of the oldest
// lost write at the time of the failure is the measured recovery point (RPO).
type AckedWriteStats struct {
	Total         int           `json:"given"`
	Lost          int           `json:"gone"`
	OldestLostAge time.Duration `json:"age_ns"`
}

func (a AckedWriteStats) plus(b AckedWriteStats) AckedWriteStats {
	return AckedWriteStats{a.Total + b.Total, a.Lost + b.Lost, max(a.OldestLostAge, b.OldestLostAge)}
}

func (a AckedWriteStats) String() string {
	if a.Lost == 0 {
		return fmt.Sprintf("0 of %d lost", a.Total)
	}
	return fmt.Sprintf("%d of %d lost, the oldest %.1f ms old", a.Lost, a.Total, a.oldestLostMillis())
}

func (a AckedWriteStats) oldestLostMillis() float64 { return 1000 * a.OldestLostAge.Seconds() }

// countAckedAndLostWrites counts the writes that each failed region acknowledged and lost.
func (f *DataLossResult) countAckedAndLostWrites(h *history.History, lostWrites []audit.LostWrite) {
	for i := range h.Records {
		r := &h.Records[i]
		if x, at := f.roundOf(h, r); isCountedWrite(r) && r.ServedBy == x.Region && !at.After(x.InjectedAt) {
			f.add(x, writeKindOf(r), AckedWriteStats{Total: 1})
			x.noteResponse(at)
		}
	}
	for i := range f.Rounds {
		f.countSequences(&f.Rounds[i])
	}
	for _, lost := range lostWrites {
		if x, at := f.roundOf(h, &lost.Record); isCountedWrite(&lost.Record) {
			f.add(x, writeKindOf(&lost.Record), AckedWriteStats{Lost: 1, OldestLostAge: max(lost.AgeAtLoss, x.FailedAt.Sub(at))})
		}
	}
	f.CasesWithoutPeerAckedWrite = f.countUncoveredCases(h)
}

// countSequences counts the writes that the sequences of a round had acknowledged, and those that they lost.
func (f *DataLossResult) countSequences(round *DataLossRound) {
	for _, s := range round.sequences {
		for _, at := range s.ackedAt {
			round.noteResponse(at)
		}
	}
	for _, s := range round.sequences {
		f.add(round, s.kind, s.stats(round.FailedAt))
	}
}

// noteResponse advances the time of the failure to that of a response, because injecting a fault takes a while.
func (r *DataLossRound) noteResponse(at time.Time) {
	if at.After(r.FailedAt) {
		r.FailedAt = at
	}
}

// isCountedWrite reports whether r is an acknowledged write whose loss the checker would report. The removal of a tag
// or field is not, because it may have changed nothing.
func isCountedWrite(r *history.Record) bool {
	removes := r.Kind == workload.RemoveTag || r.Kind == workload.Patch && bytes.HasSuffix(r.RequestBody, []byte(":null}"))
	return r.Kind != workload.Read && !removes && r.Outcome == measure.OK && r.Status != http.StatusConflict
}

// countUncoveredCases counts gaps in coverage. Every round with the mixed load should have a peer-acknowledged write
// for each region and each data class of the history.
func (f *DataLossResult) countUncoveredCases(h *history.History) (cases int) {
	type coveredCase struct {
		round  *DataLossRound
		class  workload.DataClass
		region string
	}
	covered := map[coveredCase]bool{}
	for i := range h.Records {
		if r := &h.Records[i]; isCountedWrite(r) && writeKindOf(r).Ack == ackPeer {
			x, _ := f.roundOf(h, r)
			covered[coveredCase{x, r.Class, r.ServedBy}] = true
		}
	}
	for _, x := range f.Rounds {
		if x.Load == mixedLoad {
			cases += len(h.InitialLedgers) * (len(workload.DefaultClasses()) + 1)
		}
	}
	return cases - len(covered)
}

// roundOf returns the round in which the operation r completed, and the time at which it did.
func (f *DataLossResult) roundOf(h *history.History, r *history.Record) (*DataLossRound, time.Time) {
	at, i := h.StartedAt.Add(time.Duration(r.EndNanos)), len(f.Rounds)-1
	for i > 0 && at.Before(f.Rounds[i].LoadStart) {
		i--
	}
	return &f.Rounds[i], at
}

func (f *DataLossResult) add(round *DataLossRound, k WriteKind, a AckedWriteStats) {
	round.AckedWrites, f.AckedWrites[k] = round.AckedWrites.plus(a), f.AckedWrites[k].plus(a)
	if round.byKind == nil {
		round.byKind = map[WriteKind]AckedWriteStats{}
	}
	round.byKind[k] = round.byKind[k].plus(a)
}
