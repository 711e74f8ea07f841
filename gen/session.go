package gen

import (
	"bytes"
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
