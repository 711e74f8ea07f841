package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
)

// Get reads a profile or prefs with its entity tag. If that is knownETag, which may be empty, the error is ErrNotModified.
func (s *Session) Get(ctx context.Context, class Class, key, knownETag string) (Item, error) {
	if class != ClassProfile && class != ClassPrefs {
		return Item{}, fmt.Errorf("client: the class is %.40q, want profile or prefs", class)
	}
	r := request.Read(string(class), key)
	r.IfNoneMatch = headerSafeETag(knownETag)
	a, err := s.do(ctx, r)
	return Item{Record: Record{Key: key, Value: a.Value, Expires: a.Expires, Version: a.Vector}, ETag: a.ETag}, err
}

// Update replaces a profile with what change returns for its current value, which is nil if the profile is absent. If
// another write comes first, change is called again, until ctx or Config.Timeout ends the call. Any other error ends it
// at once: an error of change, and ErrUnknown, after which the change may have been applied once.
//
// Only updates in the same region exclude each other. Of concurrent updates in two regions, the last writer wins.
func (s *Session) Update(ctx context.Context, key string, change func(current json.RawMessage) (any, error), opts ...Option) error {
	o := options{}.with(opts)
	outcome := cmp.Or(o.outcome, new(Outcome))
	if o.idempotencyKey != "" || o.ifExists || o.ifMatch != "" || o.ifNoneMatch != "" {
		return errors.New("client: Update takes no Once and no condition: check the value in the function instead")
	}
	ctx, cancel := s.client.withDefaultTimeout(ctx)
	defer cancel()
	current, err := s.Get(ctx, ClassProfile, key, "")
	for attempt := 0; err == nil || errors.Is(err, ErrNotFound); attempt++ {
		condition := IfMatch(current.ETag)
		if current.Value == nil {
			condition = IfAbsent()
		}
		value, failed := change(current.Value)
		if failed != nil {
			return failed
		}
		err = s.PutProfile(ctx, key, value, append(slices.Clip(opts), condition, Report(outcome))...)
		if errors.Is(err, ErrUnknown) || !errors.Is(err, ErrChanged) && !errors.Is(err, ErrExists) && !errors.Is(err, ErrGone) {
			return err
		}
		// A pause outdates the value, so every second repeat goes without one. Pauses grow to at most 128 ms.
		if attempt%2 == 1 && !poll.Sleep(ctx, rand.N(4*time.Millisecond<<min(attempt/2, 5))) {
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
		if current.Value, current.ETag, err = outcome.Value, outcome.ETag, nil; current.Value == nil {
			current, err = s.Get(ctx, ClassProfile, key, "")
		}
	}
	return err
}
