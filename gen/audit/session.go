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
	shown map[string]crdt.Vector           // by region: the join of the vectors of all responses
	wrote map[place]map[string]crdt.Vector // by record and region: the join of the vectors of the client's writes
	logs  map[string]dot                   // by region: the head of the region's log at its last response
}

// sessionEvent is the start or the end of an operation.
type moment struct {
	at    int64
	start bool
	*operation
}

// checkSessions replays each client's operations in time order, and checks read-your-writes and monotonic reads.
func (j *judgement) judgeSessions() {
	bySession := map[int][]moment{}
	for _, o := range j.ops {
		if o.Class != workload.Handle && o.ok() {
			bySession[o.Session] = append(bySession[o.Session], moment{o.Start, true, o}, moment{o.End, false, o})
		}
	}
	for _, life := range bySession {
		slices.SortStableFunc(life, func(a, b moment) int { // at equal times starts sort first, so the operations count as concurrent
			return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.rank(), b.rank()))
		})
		s := &session{shown: map[string]crdt.Vector{}, wrote: map[place]map[string]crdt.Vector{}, logs: map[string]dot{}}
		for _, m := range life {
			if m.start {
				j.bar.Step()
				j.forget(s, m.operation)
				j.judgeOwn(s, m.operation)
				j.judgeBack(s, m.operation)
			} else {
				s.learn(m.operation)
			}
		}
	}
}

// resetAfterDiskLoss drops what session s has observed at o's region if that region has lost its disks since its last
// response. While cut off, such a region serves the data that it has, possibly in the same epoch. The minimum vector
// that a client sends must still be honoured.
func (j *judgement) forget(s *session, o *operation) {
	last, known := s.logs[o.By]
	same := last.origin == o.at.origin && o.at.seq >= last.seq
	if _, lost := j.lost[last.origin]; !known || same || !lost {
		return
	}
	delete(s.shown, o.By)
	for _, by := range s.wrote {
		delete(by, o.By)
	}
}

func (m moment) rank() int {
	if m.start {
		return 0
	}
	return 1
}

func (s *session) learn(o *operation) {
	join(s.shown, o.By, o.seen)
	s.logs[o.By] = o.at
	if o.read() {
		return
	}
	key := place{o.Class, o.Key, ""}
	if s.wrote[key] == nil {
		s.wrote[key] = map[string]crdt.Vector{}
	}
	join(s.wrote[key], o.By, o.seen)
}

func join(to map[string]crdt.Vector, region string, v crdt.Vector) {
	if to[region] == nil {
		to[region] = crdt.Vector{}
	}
	to[region].Join(v)
}

// checkReadYourWrites checks that read o shows the client's earlier writes that the same region accepted, or that the
// request's minimum vector covers.
func (j *judgement) judgeOwn(s *session, o *operation) {
	if !o.read() {
		return
	}
	promised := crdt.Vector{}
	sent := o.sent()
	for region, v := range s.wrote[place{o.Class, o.Key, ""}] {
		if region == o.By || sent.Covers(v) {
			promised.Join(v)
		}
	}
	promised = lower(promised, j.absent)
	if len(promised) == 0 {
		return
	}
	j.own.Checked++
	j.judgePromise(&j.own, o, promised, "the client's own write")
}

// checkMonotonicReads checks that the response to o covers the same region's earlier responses to the client, and the
// request's minimum vector.
func (j *judgement) judgeBack(s *session, o *operation) {
	promised := o.sent()
	promised.Join(s.shown[o.By])
	promised = lower(promised, j.absent)
	if len(promised) == 0 {
		return
	}
	j.back.Checked++
	if !o.seen.Covers(promised) {
		j.back.violate(fmt.Sprintf("%v returns the vector %v, after the client had been shown, or asked for, %v", o.place(), o.seen, promised), o)
		return
	}
	if o.read() {
		j.judgePromise(&j.back, o, promised, "what the client was shown before")
	}
}

// checkPromised checks read o against the vector promised instead of the vector of its response.
func (j *judgement) judgePromise(p *Property, o *operation, promised crdt.Vector, what string) {
	if f := j.judgeAnswer(o, promised); f != nil && !f.early {
		p.violate(fmt.Sprintf("%v %s; it was promised %s, up to %v", o.place(), f.text, what, promised), append(f.proof, o)...)
	}
}

// minVector returns the X-Min-Version-Vector of the request. The result is never nil.
func (o *operation) sent() crdt.Vector {
	v, err := crdt.ParseVector(o.Min)
	if err != nil {
		return crdt.Vector{}
	}
	return v
}

func (o *operation) place() place { return place{o.Class, o.Key, ""} }
