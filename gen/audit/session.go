package audit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/workload"
)

// clientSession is what one client has observed so far. Session guarantees apply when the client returns to the same region,
// or sends a minimum version vector.
type clientSession struct {
	seenVectorByRegion map[string]crdt.Vector             // by region: the merged version vectors of all responses to the client
	ownWriteVectors    map[valueID]map[string]crdt.Vector // by record and region: the merged version vectors of the client's writes
	logHeadByRegion    map[string]entryID                 // by region: the head of the region's log at its last response
}

// sessionEvent is the start or the end of an operation.
type sessionEvent struct {
	at      int64
	isStart bool
	*operation
}

// checkSessions replays each client's operations in time order, and checks read-your-writes and monotonic reads.
func (j *checker) checkSessions() {
	bySession := map[int][]sessionEvent{}
	for _, o := range j.ops {
		if o.Class != workload.Handle && o.succeeded() {
			bySession[o.Session] = append(bySession[o.Session], sessionEvent{o.StartNanos, true, o}, sessionEvent{o.EndNanos, false, o})
		}
	}
	for _, events := range bySession {
		slices.SortStableFunc(events, func(a, b sessionEvent) int { // at equal times starts sort first, so the operations count as concurrent
			return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.tieBreakOrder(), b.tieBreakOrder()))
		})
		s := &clientSession{seenVectorByRegion: map[string]crdt.Vector{}, ownWriteVectors: map[valueID]map[string]crdt.Vector{}, logHeadByRegion: map[string]entryID{}}
		for _, m := range events {
			if m.isStart {
				j.progressBar.Step()
				j.resetAfterDiskLoss(s, m.operation)
				j.checkReadYourWrites(s, m.operation)
				j.checkMonotonicReads(s, m.operation)
			} else {
				s.recordResponse(m.operation)
			}
		}
	}
}

// resetAfterDiskLoss clears the client's earlier observations of the serving region if that region has since lost its
// disks. Such a region may serve older data, unless the client sends a minimum version vector.
func (j *checker) resetAfterDiskLoss(s *clientSession, o *operation) {
	last, known := s.logHeadByRegion[o.ServedBy]
	same := last.origin == o.servingLogHead.origin && o.servingLogHead.seq >= last.seq
	if _, lost := j.lastSurvivingSeqs[last.origin]; !known || same || !lost {
		return
	}
	delete(s.seenVectorByRegion, o.ServedBy)
	for _, by := range s.ownWriteVectors {
		delete(by, o.ServedBy)
	}
}

func (m sessionEvent) tieBreakOrder() int {
	if m.isStart {
		return 0
	}
	return 1
}

func (s *clientSession) recordResponse(o *operation) {
	joinRegionVector(s.seenVectorByRegion, o.ServedBy, o.responseVector)
	s.logHeadByRegion[o.ServedBy] = o.servingLogHead
	if o.isRead() {
		return
	}
	key := valueID{o.Class, o.Key, ""}
	if s.ownWriteVectors[key] == nil {
		s.ownWriteVectors[key] = map[string]crdt.Vector{}
	}
	joinRegionVector(s.ownWriteVectors[key], o.ServedBy, o.responseVector)
}

func joinRegionVector(to map[string]crdt.Vector, region string, v crdt.Vector) {
	if to[region] == nil {
		to[region] = crdt.Vector{}
	}
	to[region].Join(v)
}

// checkReadYourWrites checks that read o shows the client's earlier writes that the same region accepted, or that the
// request's minimum vector covers.
func (j *checker) checkReadYourWrites(s *clientSession, o *operation) {
	if !o.isRead() {
		return
	}
	promised := crdt.Vector{}
	sent := o.minVector()
	for region, v := range s.ownWriteVectors[valueID{o.Class, o.Key, ""}] {
		if region == o.ServedBy || sent.Covers(v) {
			promised.Join(v)
		}
	}
	promised = clampVector(promised, j.logEndsAtRecovery)
	if len(promised) == 0 {
		return
	}
	j.readYourWrites.NumChecked++
	j.checkReadReflects(&j.readYourWrites, o, promised, "the client's own write")
}

// checkMonotonicReads checks that the response to o covers the same region's earlier responses to the client, and the
// request's minimum vector.
func (j *checker) checkMonotonicReads(s *clientSession, o *operation) {
	promised := o.minVector()
	promised.Join(s.seenVectorByRegion[o.ServedBy])
	promised = clampVector(promised, j.logEndsAtRecovery)
	if len(promised) == 0 {
		return
	}
	j.monotonicReads.NumChecked++
	if !o.responseVector.Covers(promised) {
		j.monotonicReads.addViolation(fmt.Sprintf("%v returns the vector %v, after the client had been shown, or asked for, %v", o.recordID(), o.responseVector, promised), o)
		return
	}
	if o.isRead() {
		j.checkReadReflects(&j.monotonicReads, o, promised, "what the client was shown before")
	}
}

// checkReadReflects checks that read o shows every write that requiredVector covers.
func (j *checker) checkReadReflects(p *Property, o *operation, requiredVector crdt.Vector, what string) {
	if f := j.checkRead(o, requiredVector); f != nil && !f.showsUnsentWrite {
		p.addViolation(fmt.Sprintf("%v %s; it was promised %s, up to %v", o.recordID(), f.text, what, requiredVector), append(f.relatedOps, o)...)
	}
}

// minVector returns the X-Min-Version-Vector of the request. The result is never nil.
func (o *operation) minVector() crdt.Vector {
	v, err := crdt.ParseVector(o.MinVector)
	if err != nil {
		return crdt.Vector{}
	}
	return v
}

func (o *operation) recordID() valueID { return valueID{o.Class, o.Key, ""} }
