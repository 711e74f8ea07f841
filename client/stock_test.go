package client_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
)

func (w shop) stock(t *testing.T) {
	s, ctx := session(t, w.URL("us", ""), w.URL("eu", "")), t.Context()
	if got, err := s.AddStock(ctx, "chair/oak", 9); err != nil || got.Left != 9 || got.Here != 3 {
		t.Fatalf("added 9: %+v, %v", got, err)
	}
	if got, err := s.Stock(ctx, "chair/oak"); err != nil || !maps.Equal(got.Shares, map[string]int64{"us": 3, "eu": 3, "ap": 3}) {
		t.Errorf("read: %+v, %v", got, err)
	}
	w.WaitConverged(t)
	if got, err := s.TakeStock(ctx, "chair/oak", 5); err != nil || got.Left != 4 {
		t.Errorf("took more than the share: %+v, %v", got, err)
	}
	if got, err := s.AddStock(ctx, "gdpr:chair", 6); err != nil || got.Here != 6 {
		t.Errorf("a pinned key: %+v, %v", got, err)
	}

	var b client.Batch
	b.TakeStock("chair/oak", 5)
	b.AddStock("chair/ash", 3)
	b.TakeStock("gdpr:chair", 1)
	results, err := s.Do(ctx, &b)
	if err != nil || !errors.Is(results[0].Err, client.ErrSoldOut) || results[0].Count != 0 || !slices.Equal(results[1:], []client.Result{{Count: 3}, {Count: 5}}) {
		t.Errorf("a batch: %v, %v", results, err)
	}
	listed := map[string]int64{}
	for r, err := range s.List(ctx, client.ClassStock, client.Range{Prefix: "chair/"}) {
		if listed[r.Key] = r.Left; err != nil || len(r.Shares) == 0 {
			t.Errorf("listed %+v, %v", r, err)
		}
	}
	if !maps.Equal(listed, map[string]int64{"chair/ash": 3, "chair/oak": 4}) {
		t.Errorf("listed %v", listed)
	}
	both, err := s.Read(ctx, client.Ref{Class: client.ClassStock, Key: "chair/ash"}, client.Ref{Class: client.ClassStock, Key: "none"})
	if err != nil || both[0].Left != 3 || both[1].Left != 0 || both[1].Err != nil {
		t.Errorf("read together: %+v, %v", both, err)
	}
}

func TestStock_DoesNotEnd(t *testing.T) {
	us := serve(t, ok)
	s := session(t, us.URL)
	var b client.Batch
	b.Next(client.IfExists()).TakeStock("a", 1)
	if _, err := s.Do(t.Context(), &b); err == nil || s.Delete(t.Context(), client.ClassStock, "a") == nil || len(us.asked()) > 0 {
		t.Errorf("got %v, after %d requests", err, len(us.asked()))
	}
}

// A buyer does not wait out the call for units that no reachable region has, and gets a definite refusal only if nothing was taken.
func TestTakeStock_Repeats(t *testing.T) {
	for name, c := range map[string]struct {
		first, second []string
		want          []error
		asked         int // of the second
	}{
		"another region has the units": {[]string{noRights}, []string{ok}, nil, 1},
		"none has":                     {[]string{noRights, ok}, []string{noRights}, []error{client.ErrEscrowUnavailable}, 1},
		"the one that has is away":     {[]string{noRights, ok}, []string{away}, []error{client.ErrEscrowUnavailable}, 1},
		"sold out":                     {[]string{soldOut}, []string{ok}, []error{client.ErrSoldOut}, 0},
		"lost, then no rights":         {[]string{lost, noRights}, []string{ok}, []error{client.ErrUnknown}, 0},
		"lost, then sold out":          {[]string{lost, soldOut}, []string{ok}, []error{client.ErrUnknown, client.ErrSoldOut}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first, second := serve(t, c.first...), serve(t, c.second...)
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			_, err := session(t, first.URL, second.URL).TakeStock(ctx, "a", 1)
			for _, reason := range []error{client.ErrEscrowUnavailable, client.ErrSoldOut, client.ErrUnknown} {
				if errors.Is(err, reason) != slices.Contains(c.want, reason) {
					t.Errorf("got %v, want %v", err, c.want)
				}
			}
			if n := len(second.asked()); n != c.asked || (err == nil) != (c.want == nil) {
				t.Errorf("got %v, and the second was asked %d times", err, n)
			}
		})
	}
}
