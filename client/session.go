package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
)

// Session gives one user read-your-writes and monotonic reads, whichever region responds. It is safe for concurrent
// use.
type Session struct {
	client *Client

	mu            sync.Mutex
	versionVector crdt.Vector
}

// Session resumes a session from the string that Session.Seen returned, or starts a new session if seen is empty.
func (c *Client) Session(seen string) (*Session, error) {
	vector, err := crdt.ParseVector(seen)
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	return &Session{client: c, versionVector: vector}, nil
}

// Seen returns the session's version vector as a string of about 100 bytes. Store it for the user's next request, in a
// cookie or in the application's own session.
func (s *Session) Seen() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.versionVector.String()
}

// Reset clears the session's version vector, so that later reads may return older data than earlier ones.
func (s *Session) Reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.versionVector = crdt.Vector{}
}

// do sends the request with retries, and merges the version vector of the response into the session.
func (s *Session) do(ctx context.Context, r request.Request, opts ...Option) (request.Response, error) {
	return s.runCall(ctx, &call{request: r, keys: []string{routingKeyFromPath(r.Path)}}, opts)
}

// runCall sends the call's request with retries, and merges the version vector of the response into the session. The
// caller can inspect the call's retry state afterwards.
func (s *Session) runCall(ctx context.Context, t *call, opts []Option) (request.Response, error) {
	r, o := &t.request, options{ack: s.client.cfg.Ack}.with(opts)
	if !r.IsRead() {
		if err := o.apply(r); err != nil {
			return request.Response{}, err
		}
	}
	r.MinVector = s.Seen()
	response, err := s.client.do(ctx, t)
	if err == nil && r.IsRead() && !strings.HasPrefix(r.Path, "/handle/") {
		s.shorten(r.MinVector, response.HeaderVector)
	}
	s.mergeVector(cmp.Or(response.HeaderVector, response.Vector))
	if o.outcome != nil {
		*o.outcome = Outcome{response.ETag, response.Value, response.Changed}
	}
	return response, err
}

// write sends a write request, and asks the server to omit the record's new value, which may be large.
func (s *Session) write(ctx context.Context, r request.Request, opts ...Option) error {
	r.PreferMinimalResponse = true
	_, err := s.do(ctx, r, opts...)
	return err
}

// mergeVector joins the version vector of a response into the session's vector. It ignores a malformed vector.
func (s *Session) mergeVector(vector string) {
	shown, err := crdt.ParseVector(vector)
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.versionVector = s.versionVector.Clone()
	s.versionVector.Join(shown)
}

// shorten replaces a long vector that is unchanged since a read sent it with the vector of the response. That implies
// the one sent, and regions shorten it beyond 100 logs.
func (s *Session) shorten(sent, received string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.versionVector) > 100 && s.versionVector.String() == sent {
		if v, _ := crdt.ParseVector(received); len(v) > 0 {
			s.versionVector = v
		}
	}
}

func (s *Session) read(ctx context.Context, r request.Request, into any) error {
	a, err := s.do(ctx, r)
	if err != nil {
		return err
	}
	return json.Unmarshal(a.Value, into)
}
