package client_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
)

// These tests need responses in an exact order. The shared scenarios test the policies with real regions.

func TestOnBehind_AppliesOnlyIfNoAddressCanServe(t *testing.T) {
	for name, c := range map[string]struct {
		first, second []string // the first address serves a read before the write
		want          error
		reset         bool
	}{
		"no region has the writes":    {[]string{ok, cutOff, ok}, []string{cutOff}, nil, true},
		"the repeat is behind too":    {[]string{ok, cutOff}, []string{cutOff}, client.ErrBehind, false},
		"the other is not ready":      {[]string{ok, cutOff, ok}, []string{away}, nil, true},
		"the other has the writes":    {[]string{ok, cutOff}, []string{ok}, nil, false},
		"the other catches up":        {[]string{ok, cutOff}, []string{behind, ok}, nil, false},
		"the other lacks only stock":  {[]string{ok, cutOff}, []string{noRights}, client.ErrEscrowUnavailable, false},
		"the write may have happened": {[]string{ok, lost, cutOff, ok}, []string{ok}, client.ErrUnknown, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := client.Config{OnBehind: client.BehindReset, BehindTimeout: time.Minute}
			s, _ := clientOf(t, cfg, serve(t, c.first...).URL, serve(t, c.second...).URL).Session("ap=7")
			_, _ = s.Counter(t.Context(), "a")
			_, err := s.Add(t.Context(), "a", 1)
			if !errors.Is(err, c.want) || s.WasReset() != c.reset || (s.Seen() == "us=1") != c.reset {
				t.Errorf("got %v and the session %q (reset: %v), want %v (reset: %v)", err, s.Seen(), s.WasReset(), c.want, c.reset)
			}
		})
	}
}

func TestOnBehind_WaitOutlastsAnUnreachableRegion(t *testing.T) {
	s, _ := clientOf(t, client.Config{OnBehind: client.BehindWait}, serve(t, cutOff, ok).URL).Session("ap=7")
	if _, err := s.Counter(t.Context(), "a"); err != nil || s.Seen() != "ap=7,us=1" {
		t.Errorf("got %v and the session %q, want ap=7,us=1", err, s.Seen())
	}
}

func TestOnBehind_ConcurrentResetsKeepANewWrite(t *testing.T) {
	var s *client.Session
	var interrupted atomic.Bool
	writeMeanwhile := func(ctx context.Context, _ client.Attempt) {
		if !interrupted.Swap(true) {
			_, _ = s.Add(ctx, "a", 1) // This resets the session, and then writes us=6.
		}
	}
	region := serve(t, cutOff, cutOff, unacked, ok)
	s, _ = clientOf(t, client.Config{OnBehind: client.BehindReset, Observe: writeMeanwhile}, region.URL).Session("ap=7")
	if _, err := s.Counter(t.Context(), "a"); err != nil || s.Seen() != "us=6" {
		t.Errorf("got %v and the session %q, want us=6", err, s.Seen())
	}
}
