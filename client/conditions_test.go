package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// Released structs convert to their released layouts, so unkeyed literals and comparisons of them still compile.
var (
	_ = struct {
		Count    int64
		Err      error
		Repeated bool
	}(client.Result{})
	_ = struct {
		Prefix, After string
		Descending    bool
		PageSize      int
	}(client.Range{})
	_ map[client.Problem]map[client.Ref]bool
)

func mustBe(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got the error %v, want %v", err, want)
	}
}

// wantPrinted compares values, separated by spaces, with want.
func wantPrinted(t *testing.T, want string, values ...any) {
	t.Helper()
	if got := strings.TrimSpace(fmt.Sprintln(values...)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// The client's first address is a router.
func TestConditionsAndSets(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"gdpr/": "eu"}})
	for _, name := range w.RegionNames() {
		w.RetryBatch(t, name, `{"op":"text.delete","key":"first"}`)
	}
	s := session(t, routerOfUS(t, w), w.URL("eu", ""))
	for name, run := range map[string]func(*testing.T, *client.Session, string){
		"conditions": writeIfUnchanged, "batches": reportEachLine, "sets": queryASet, "expiry": slideAnExpiry, "update": updateAfterOthers,
	} {
		for _, key := range []string{"a b/" + name, "gdpr/" + name} {
			t.Run(key, func(t *testing.T) { run(t, s, key) })
		}
	}
	t.Run("unknown outcome", func(t *testing.T) {
		late, _ := delayFirstWrite(t, w)
		calls := 0
		err := late.Update(t.Context(), "late", func(json.RawMessage) (any, error) {
			if calls++; calls > 1 {
				return nil, errors.New("Update has repeated")
			}
			return 1, s.PutProfile(t.Context(), "late", 2)
		})
		mustBe(t, err, client.ErrUnknown)
		mustBe(t, err, client.ErrExists)
	})
	t.Run("an edit in parts", func(t *testing.T) {
		text, err := s.Splice(t.Context(), "long", client.Edit{Insert: strings.Repeat("<", 50_000)}, client.IfAbsent())
		wantPrinted(t, "50000 <nil>", len(text.Text), err)
	})
}

func writeIfUnchanged(t *testing.T, s *client.Session, key string) {
	ctx := t.Context()
	for class, write := range map[client.Class]func(context.Context, string, any, ...client.Option) error{
		client.ClassProfile: s.PutProfile, client.ClassPrefs: s.PatchPrefs,
	} {
		set := func(n int, opts ...client.Option) error { return write(ctx, key, map[string]int{"n": n}, opts...) }
		var first, second, refused client.Outcome
		mustBe(t, set(1, client.IfAbsent(), client.Report(&first)), nil)
		mustBe(t, set(9, client.IfAbsent()), client.ErrExists)
		mustBe(t, errorOf(s.Get(ctx, class, key, first.ETag)), client.ErrNotModified)
		mustBe(t, set(2, client.IfMatch(`W/"`+first.ETag+`"`), client.Report(&second)), nil)
		want := `{"n":2} ` + second.ETag
		for _, stale := range []string{first.ETag, "", "a\n\"b"} {
			mustBe(t, set(9, client.IfMatch(stale), client.Report(&refused)), client.ErrChanged)
			wantPrinted(t, want, string(refused.Value), refused.ETag)
		}
		one, err := s.Get(ctx, class, key, first.ETag)
		items, failed := s.ReadItems(ctx, nil, client.Ref{Class: class, Key: key})
		mustBe(t, errors.Join(err, failed), nil)
		for _, item := range append(items, one, onlyItem(t, s, class, key)) {
			wantPrinted(t, want, string(item.Value), item.ETag)
		}
		mustBe(t, s.Delete(ctx, class, key, client.IfMatch(first.ETag)), client.ErrChanged)
		mustBe(t, s.Delete(ctx, class, key, client.IfMatch(second.ETag)), nil)
		mustBe(t, set(9, client.IfMatch(second.ETag)), client.ErrGone)
	}
}

// onlyItem lists the record with the given key, and cuts a set to one tag.
func onlyItem(t *testing.T, s *client.Session, class client.Class, key string) (only client.Item) {
	for item, err := range s.ListItems(t.Context(), class, client.Range{Prefix: key}, 1) {
		mustBe(t, err, nil)
		only = item
	}
	return only
}

func reportEachLine(t *testing.T, s *client.Session, key string) {
	var plain, atomic client.Batch
	var put, refused, added client.Outcome
	plain.Claim(key, "a")
	plain.Claim(key, "b")
	plain.Next(client.IfAbsent(), client.Report(&put)).PutProfile(key, 1)
	plain.Next(client.IfMatch("0"), client.Report(&refused)).PutProfile(key, 2)
	plain.Next(client.Report(&added)).AddTag(key, "x")
	plain.Expire(client.ClassPrefs, key, client.Forever())
	plain.Release(key, "a")
	results, err := s.Do(t.Context(), &plain)
	mustBe(t, err, nil)
	for i, want := range []error{nil, client.ErrTaken, nil, client.ErrChanged, nil, client.ErrNotFound, nil} {
		mustBe(t, results[i].Err, want)
	}
	wantPrinted(t, "1 "+put.ETag+" true", string(refused.Value), refused.ETag, *added.Changed)

	atomic.Next(client.Report(&added)).AddTag(key, "x")
	atomic.Next(client.IfMatch(put.ETag), client.Report(&put)).PutProfile(key, 3)
	mustBe(t, errorOf(s.Atomic(t.Context(), &atomic)), nil)
	wantPrinted(t, "false not-modified", *added.Changed, errorOf(s.Get(t.Context(), client.ClassProfile, key, put.ETag)))
	refusedLine(t, errorOf(s.Atomic(t.Context(), &atomic)), client.ErrChanged, 2, key)
}

func queryASet(t *testing.T, s *client.Session, key string) {
	for i, tag := range []string{"a", "b&", "c", "a"} {
		var o client.Outcome
		mustBe(t, s.AddTag(t.Context(), key, tag, client.Report(&o)), nil)
		wantPrinted(t, fmt.Sprint(i < 3), *o.Changed)
	}
	for want, q := range map[string]client.TagQuery{
		"3 []":        {},
		"3 [a b&] b&": {Limit: 2},
		"3 [c]":       {Limit: 2, After: "b&"},
		"3 [c] c":     {Limit: 1, Descending: true},
		"3 [a c]":     {Has: []string{"c", "x", "a"}},
	} {
		item, err := s.QueryTags(t.Context(), key, q)
		mustBe(t, err, nil)
		wantPrinted(t, want, item.Size, item.Tags, item.Next)
	}
	listed := onlyItem(t, s, client.ClassTags, key)
	wantPrinted(t, "3 [a]", listed.Size, listed.Tags)
}

func slideAnExpiry(t *testing.T, s *client.Session, key string) {
	ctx, written := t.Context(), client.Outcome{}
	wantHours := func(want string) {
		item, err := s.Get(ctx, client.ClassProfile, key, "")
		wantPrinted(t, want+"h0m0s <nil> "+written.ETag, time.Until(item.Expires).Round(time.Hour), err, item.ETag)
	}
	mustBe(t, s.Expire(ctx, client.ClassProfile, key, client.TTL(time.Hour)), client.ErrNotFound)
	mustBe(t, s.PutProfile(ctx, key, 1, client.TTL(time.Hour), client.Report(&written)), nil)
	wantHours("1")
	mustBe(t, s.Expire(ctx, client.ClassProfile, key, client.TTL(9000*time.Hour)), nil)
	wantHours("9000")
}

// updateAfterOthers has another write come before each attempt of an update, except the last.
func updateAfterOthers(t *testing.T, s *client.Session, key string) {
	ctx, seen := t.Context(), []string{}
	mustBe(t, s.Update(ctx, key, func(current json.RawMessage) (any, error) {
		switch seen = append(seen, string(current)); len(seen) {
		case 1:
			return 0, s.PutProfile(ctx, key, 1)
		case 2:
			return 0, s.PutProfile(ctx, key, nil)
		case 3:
			return 0, s.Delete(ctx, client.ClassProfile, key)
		}
		return 7, nil
	}), nil)
	mustBe(t, s.Update(ctx, key, func(json.RawMessage) (any, error) { return 8, client.ErrChanged }), client.ErrChanged)
	if s.Update(ctx, key, nil, client.Once("a")) == nil {
		t.Error("Update takes Once")
	}
	item, err := s.Get(ctx, client.ClassProfile, key, "")
	wantPrinted(t, ",1,null, 7 <nil>", strings.Join(seen, ","), string(item.Value), err)
}

func TestFormat_SevenIsSentNothingOfEight(t *testing.T) {
	t.Parallel()
	address, writes := script(t, "7", "400 malformed")
	ctx, s := t.Context(), session(t, address)
	var claim, expire client.Batch
	claim.Claim("a", "b")
	expire.Expire(client.ClassPrefs, "a", client.Forever())
	_, _, err := s.Conflicts(ctx, client.ConflictQuery{Key: "a"})
	errs := []error{
		err, errorOf(s.Do(ctx, &claim)), errorOf(s.Do(ctx, &expire)), s.Expire(ctx, client.ClassPrefs, "a", client.Forever()),
		errorOf(s.QueryTags(ctx, "a", client.TagQuery{})), errorOf(s.Get(ctx, client.ClassPrefs, "a", "1")),
	}
	for _, err := range s.ListItems(ctx, client.ClassTags, client.Range{}, 0) {
		errs = append(errs, err)
	}
	for _, o := range []client.Option{client.IfAbsent(), client.IfMatch("1"), client.TTL(time.Hour), client.Report(new(client.Outcome))} {
		var b client.Batch
		b.Next(o).PutProfile("a", 1)
		errs = append(errs, s.PutProfile(ctx, "a", 1, o), errorOf(s.Do(ctx, &b)), errorOf(s.Atomic(ctx, &b)))
	}
	for i, err := range errs {
		if !errors.Is(err, client.ErrOlderBuild) || writes.Load() > 0 {
			t.Errorf("call %d: %v, and %d requests were sent", i, err, writes.Load())
		}
	}
}

func TestConditions_WaitForABusyRegion(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	var b client.Batch
	b.Next(client.IfMatch("1")).PutProfile("a", 1)
	for _, write := range []func(*client.Session) error{
		func(s *client.Session) error { return s.PutProfile(t.Context(), "a", 1, client.IfMatch("1")) },
		func(s *client.Session) error { return errorOf(s.Do(t.Context(), &b)) },
		func(s *client.Session) error { return errorOf(s.Atomic(t.Context(), &b)) },
	} {
		near, nearWrites := script(t, "8", "503 busy", "503 unavailable", "503 not-ready")
		far, farWrites := script(t, "8", "412 changed")
		mustBe(t, write(session(t, near, far)), client.ErrChanged)
		wantPrinted(t, "3 1", nearWrites.Load(), farWrites.Load())
	}
}
