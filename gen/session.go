package gen

import (
	"bytes"
	"math/rand/v2"
	"sync"

	"github.com/pangea-db/pangea/crdt"
)

// clientSession tracks the highest version vector that a simulated client has seen. It is safe for concurrent use, because a
// client's requests overlap. The zero value is ready to use.
type clientSession struct {
	mu                sync.Mutex
	highestSeenVector crdt.Vector
}

// minVectorHeader returns the session's value for X-Min-Version-Vector.
func (s *clientSession) minVectorHeader() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.highestSeenVector.String()
}

// observeResponse merges the version vector of a response body, if it has one, into the session.
func (s *clientSession) observeResponse(body []byte) {
	const member = `"version_vector":"`
	at := bytes.LastIndex(body, []byte(member)) // use the last match, because a record's value may contain the same text
	if at < 0 {
		return
	}
	text, _, _ := bytes.Cut(body[at+len(member):], []byte{'"'})
	v, err := crdt.ParseVector(string(text))
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.highestSeenVector == nil {
		s.highestSeenVector = crdt.Vector{}
	}
	s.highestSeenVector.Join(v)
}

// targetPicker assigns each operation to a session and a target, as a pure function of the configuration and the
// operation's index. It is not safe for concurrent use.
type targetPicker struct {
	targetCount, sessionCount uint64
	otherTargetProbability    float64
	seed                      uint64
	source                    *rand.PCG // seeded anew for each operation
	rand                      *rand.Rand
}

func newTargetPicker(cfg Config) *targetPicker {
	r := &targetPicker{
		targetCount: uint64(len(cfg.Targets)), sessionCount: uint64(len(cfg.Targets) * cfg.SessionsPerTarget),
		otherTargetProbability: cfg.OtherTargetProbability, seed: cfg.Workload.Seed, source: rand.NewPCG(0, 0),
	}
	r.rand = rand.New(r.source)
	return r
}

// pick returns the index of the client session that sends operation i, and the index of the target that receives it.
// Each session has a usual target; a random other one is chosen with Config.OtherTargetProbability.
func (r *targetPicker) pick(i uint64) (session, target int) {
	home := i % r.targetCount
	session, target = int(i%r.sessionCount), int(home)
	if r.otherTargetProbability == 0 {
		return session, target
	}
	r.source.Seed(^r.seed, i) // invert the seed to be independent of the workload's random numbers
	for range 4 {
		r.rand.Uint64() // discard PCG's first outputs, which are similar for similar seeds
	}
	if r.rand.Float64() < r.otherTargetProbability {
		target = int((home + 1 + r.rand.Uint64N(r.targetCount-1)) % r.targetCount)
	}
	return session, target
}
