package audit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/workload"
)

// session is what one client has observed so far. Session guarantees apply when the client returns to the same region,
// or sends a minimum version vector.
type session struct {
	shown map[string]crdt.Vector            // by region: the merged version vectors of all responses to the client
	wrote map[cellID]map[string]crdt.Vector // by record and region: the merged version vectors of the client's writes
	logs  map[string]entryID                // by region: the head of the region's log at its last response
}

// sessionEvent is the start or the end of an operation.
type sessionEvent struct {
	at    int64
	start bool
	*operation
}

// checkSessions replays each client's operations in time order, and checks read-your-writes and monotonic reads.
func (j *checker) checkSessions() {
	bySession := map[int][]sessionEvent{}
	for _, o := range j.ops {
		if o.Class != workload.Handle && o.ok() {
			bySession[o.Session] = append(bySession[o.Session], sessionEvent{o.StartNanos, true, o}, sessionEvent{o.EndNanos, false, o})
		}
	}
	for _, events := range bySession {
		slices.SortStableFunc(events, func(a, b sessionEvent) int { // at equal times starts sort first, so the operations count as concurrent
			return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.rank(), b.rank()))
		})
		s := &session{shown: map[string]crdt.Vector{}, wrote: map[cellID]map[string]crdt.Vector{}, logs: map[string]entryID{}}
		for _, m := range events {
			if m.start {
				j.bar.Step()
				j.resetAfterDiskLoss(s, m.operation)
				j.checkReadYourWrites(s, m.operation)
				j.checkMonotonicReads(s, m.operation)
			} else {
				s.recordResponse(m.operation)
			}
		}
	}
}

// resetAfterDiskLoss discards what the client has observed at the region that serves the operation o, if that region
// has lost its disks since it last responded to the client. Such a region may serve older data while it is partitioned.
// It must still honour a minimum version vector that the client sends.
func (j *checker) resetAfterDiskLoss(s *session, o *operation) {
	last, known := s.logs[o.ServedBy]
	same := last.origin == o.logHead.origin && o.logHead.seq >= last.seq
	if _, lost := j.lost[last.origin]; !known || same || !lost {
		return
	}
	delete(s.shown, o.ServedBy)
	for _, by := range s.wrote {
		delete(by, o.ServedBy)
	}
}

func (m sessionEvent) rank() int {
	if m.start {
		return 0
	}
	return 1
}

func (s *session) recordResponse(o *operation) {
	join(s.shown, o.ServedBy, o.seen)
	s.logs[o.ServedBy] = o.logHead
	if o.isRead() {
		return
	}
	key := cellID{o.Class, o.Key, ""}
	if s.wrote[key] == nil {
		s.wrote[key] = map[string]crdt.Vector{}
	}
	join(s.wrote[key], o.ServedBy, o.seen)
}

func join(to map[string]crdt.Vector, region string, v crdt.Vector) {
	if to[region] == nil {
		to[region] = crdt.Vector{}
	}
	to[region].Join(v)
}

// checkReadYourWrites checks that read o shows the client's earlier writes that the same region accepted, or that the
// request's minimum vector covers.
func (j *checker) checkReadYourWrites(s *session, o *operation) {
	if !o.isRead() {
		return
	}
	promised := crdt.Vector{}
	sent := o.minVector()
	for region, v := range s.wrote[cellID{o.Class, o.Key, ""}] {
		if region == o.ServedBy || sent.Covers(v) {
			promised.Join(v)
		}
	}
	promised = clampVector(promised, j.lostAtRecovery)
	if len(promised) == 0 {
		return
	}
	j.readYourWrites.Checked++
	j.checkPromised(&j.readYourWrites, o, promised, "the client's own write")
}

// checkMonotonicReads checks that the response to o covers the same region's earlier responses to the client, and the
// request's minimum vector.
func (j *checker) checkMonotonicReads(s *session, o *operation) {
	promised := o.minVector()
	promised.Join(s.shown[o.ServedBy])
	promised = clampVector(promised, j.lostAtRecovery)
	if len(promised) == 0 {
		return
	}
	j.monotonicReads.Checked++
	if !o.seen.Covers(promised) {
		j.monotonicReads.addViolation(fmt.Sprintf("%v returns the vector %v, after the client had been shown, or asked for, %v", o.recordID(), o.seen, promised), o)
		return
	}
	if o.isRead() {
		j.checkPromised(&j.monotonicReads, o, promised, "what the client was shown before")
	}
}

// checkReadReflects checks that the read o reflects every write that the version vector promised covers, whatever
// vector the response itself carries.
func (j *checker) checkPromised(p *Property, o *operation, promised crdt.Vector, what string) {
	if f := j.checkRead(o, promised); f != nil && !f.premature {
		p.addViolation(fmt.Sprintf("%v %s; it was promised %s, up to %v", o.recordID(), f.text, what, promised), append(f.ops, o)...)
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

func (o *operation) recordID() cellID { return cellID{o.Class, o.Key, ""} }
