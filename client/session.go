package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
)

// Session is the session of one user: no answer is older than an earlier one, whichever region
// gives it. It is safe for concurrent use.
type Session struct {
	client *Client

	mu   sync.Mutex
	seen crdt.Vector
}

// Session continues the session for which Seen returned seen, or starts one if seen is empty.
func (c *Client) Session(seen string) (*Session, error) {
	vector, err := crdt.ParseVector(seen)
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	return &Session{client: c, seen: vector}, nil
}

// Seen returns what the user has seen, about 100 bytes. Keep it for the next request: in a cookie,
// or in a session of the application.
func (s *Session) Seen() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen.String()
}

// Forget allows the next answers to be older than the last ones.
func (s *Session) Forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = crdt.Vector{}
}

// do sends a request, and notes what its answer shows.
func (s *Session) do(ctx context.Context, r request.Request, changes ...Option) (request.Answer, error) {
	return s.run(ctx, &try{request: r, keys: []string{keyIn(r.Path)}}, changes)
}

// run is do for a caller that says more about the request, or asks what became of its attempts.
func (s *Session) run(ctx context.Context, t *try, changes []Option) (request.Answer, error) {
	r := &t.request
	if !r.Reads() {
		if err := (options{ack: s.client.cfg.Ack}).changed(changes).apply(r); err != nil {
			return request.Answer{}, err
		}
	}
	r.MinVector = s.Seen()
	answer, err := s.client.do(ctx, t)
	if shown, failed := crdt.ParseVector(cmp.Or(answer.Shown, answer.Vector)); failed == nil {
		s.saw(shown)
	}
	return answer, err
}

// write makes a write of which only the vector is of interest: a set of tags may be long.
func (s *Session) write(ctx context.Context, r request.Request, changes ...Option) error {
	r.Minimal = true
	_, err := s.do(ctx, r, changes...)
	return err
}

func (s *Session) saw(shown crdt.Vector) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = s.seen.Clone()
	s.seen.Join(shown)
}

func (s *Session) read(ctx context.Context, r request.Request, into any) error {
	a, err := s.do(ctx, r)
	if err != nil {
		return err
	}
	return json.Unmarshal(a.Value, into)
}
