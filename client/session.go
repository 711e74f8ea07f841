package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
)

// Session gives one user read-your-writes and monotonic reads, whichever region responds. It is safe for concurrent
// use.
type Session struct {
	client *Client
	stale  atomic.Bool

	mu            sync.Mutex
	versionVector crdt.Vector
	onBehind      BehindPolicy // "" stands for Config.OnBehind
	resets        int          // how often BehindReset has cleared the vector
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
	response, err := s.sendWithPolicy(ctx, t)
	if o.outcome != nil {
		*o.outcome = Outcome{response.ETag, response.Value, response.Changed}
	}
	return response, err
}

// sendWithPolicy sends the call with the session's version vector. If the session is behind, it applies the BehindPolicy.
func (s *Session) sendWithPolicy(ctx context.Context, t *call) (request.Response, error) {
	s.mu.Lock()
	policy, resets := cmp.Or(s.onBehind, s.client.cfg.OnBehind), s.resets
	s.mu.Unlock()
	if !policy.allowsOlderData() {
		t.catchUp.waits = policy == BehindWait
		return s.sendAndMerge(ctx, t)
	}
	ctx, cancel := s.client.withDefaultTimeout(ctx) // One deadline covers the repeat too.
	defer cancel()
	t.catchUp.timeout = s.client.cfg.BehindTimeout
	unsent := *t
	response, err := s.sendAndMerge(ctx, t)
	switch {
	case !errors.Is(err, ErrBehind) && !isVectorRefused(err):
	case t.unknownOutcomeErr != nil, errors.Is(err, ErrUnknown): // A repeat could apply the write twice.
	case policy == BehindReset && ctx.Err() == nil:
		*t = unsent
		return s.repeatAndReset(ctx, t, resets)
	case policy == BehindReset && !errors.Is(err, context.Canceled): // No time is left, but the reset helps the next call.
		s.resetOnce(resets)
	case t.request.IsRead() && ctx.Err() == nil:
		s.stale.Store(true)
		*t = unsent
		return s.client.do(ctx, t)
	}
	return response, err
}

// repeatAndReset repeats a call without the version vector that the session had after the given number of resets, and then
// clears that vector. It keeps the vector if the repeat is behind too, as an edit is whose base text no region has.
func (s *Session) repeatAndReset(ctx context.Context, t *call, resets int) (request.Response, error) {
	s.mu.Lock()
	if s.resets != resets { // A concurrent call has reset the session, and may have written since.
		t.request.MinVector = s.versionVector.String()
	}
	s.mu.Unlock()
	response, err := s.client.do(ctx, t)
	if !errors.Is(err, ErrBehind) {
		s.resetOnce(resets)
		s.mergeVector(cmp.Or(response.HeaderVector, response.Vector))
	}
	return response, err
}

// resetOnce clears the version vector, unless a concurrent call has done so since the session had the given number of
// resets. A second reset would forget what that call has written.
func (s *Session) resetOnce(resets int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.resets == resets {
		s.versionVector, s.resets = crdt.Vector{}, resets+1
	}
}

// sendAndMerge sends the call with the session's version vector, and merges that of the response.
func (s *Session) sendAndMerge(ctx context.Context, t *call) (request.Response, error) {
	r := &t.request
	r.MinVector = s.Seen()
	response, err := s.client.do(ctx, t)
	if err == nil && r.IsRead() && !strings.HasPrefix(r.Path, "/handle/") {
		s.shorten(r.MinVector, response.HeaderVector)
	}
	s.mergeVector(cmp.Or(response.HeaderVector, response.Vector))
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
