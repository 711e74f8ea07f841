package client

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// BehindPolicy says what a call does if no reachable region has all that its session has seen. Watch ignores it.
type BehindPolicy string

const (
	// BehindFail fails the call with ErrBehind.
	BehindFail BehindPolicy = "fail"
	// BehindWait is like BehindFail, but retries until the call's deadline, so that a background job outlasts a restart.
	BehindWait BehindPolicy = "wait"
	// BehindStale lets a read return older data, and fails a write with ErrBehind. The session keeps its version vector.
	// See Session.Stale.
	BehindStale BehindPolicy = "stale"
	// BehindReset repeats the call without the session's version vector, and clears that. See Session.WasReset.
	BehindReset BehindPolicy = "reset"
)

func (p BehindPolicy) allowsOlderData() bool { return p == BehindStale || p == BehindReset }

// SetOnBehind overrides Config.OnBehind for this session. An unknown policy acts as BehindFail.
func (s *Session) SetOnBehind(policy BehindPolicy) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onBehind = policy
}

// Stale reports whether any read of this Session has ignored the version vector because of BehindStale.
func (s *Session) Stale() bool { return s.stale.Load() }

// WasReset reports whether any call of this Session has cleared the version vector because of BehindReset.
func (s *Session) WasReset() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.resets > 0
}

// catchUp decides when a call stops waiting for a region to catch up with its session.
type catchUp struct {
	waits    bool          // the policy is BehindWait
	timeout  time.Duration // Config.BehindTimeout; 0 if the session does not allow older data
	deadline time.Time     // when the timeout ends; zero without a timeout, and until the first ErrBehind

	// The following fields describe the current pass over the endpoints.
	refusal  error // the last ErrBehind
	possible bool  // an available endpoint may still serve the session
}

// record notes the result of an attempt at e that began at the given time.
func (c *catchUp) record(e *endpoint, begun time.Time, response request.Response, err error) {
	if errors.Is(err, ErrBehind) {
		c.refusal = err
		if c.timeout > 0 && c.deadline.IsZero() {
			c.deadline = begun.Add(c.timeout)
		}
	}
	if len(response.Unreachable) == 0 && e.isAvailable() {
		c.possible = true
	}
}

// hasFailed reports whether the session is behind, given the endpoints that this pass has not tried.
func (c *catchUp) hasFailed(untried []*endpoint) bool {
	if c.waits || c.refusal == nil {
		return false
	}
	return (!c.possible || hasPassed(c.deadline)) && !slices.ContainsFunc(untried, (*endpoint).isAvailable)
}

// hasPassed reports whether a deadline is set and has passed.
func hasPassed(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }

// isVectorRefused reports whether a region has refused the session's version vector, as it does if that names a region
// of another world.
func isVectorRefused(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.Is(errMalformed) && strings.Contains(p.Detail, "X-Min-Version-Vector")
}
