package writer_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

func patchIfMatch(key string, tags ...region.ETag) region.Write {
	return region.Write{Op: region.PatchPrefs, Key: key, Fields: []region.Field{{Name: "1", Value: "2"}}, IfMatch: tags}
}

func (r *rig) prefsETag(t *testing.T, key string) region.ETag {
	t.Helper()
	_, tag, _, err := r.store.Prefs(t.Context(), key)
	if err != nil || tag == 0 {
		t.Fatalf("%s has the tag %s: %v", key, tag, err)
	}
	return tag
}

// A retry returns the stored result, although the first attempt has made its condition false. The keys are pinned.
func TestConditions_ARetryIsReplayed(t *testing.T) {
	r := newRig(t, nil)
	r.pin(t, incr("a/0"), region.Pins{"a/": "us"})
	created, _ := r.writer.Do(t.Context(), patchIfMatch("a/1"))
	var replays []region.Result
	for i, w := range []region.Write{
		patchIfMatch("a/1", created.ETag),
		{Op: region.AddTag, Key: "a/1", Member: "t", MustNotExist: true, ExpiresAfter: time.Hour},
		{Op: region.AtomicBatch, BatchWrites: []region.Write{patchIfMatch("a/2"), {Op: region.AddTag, Key: "a/2", Member: "t", MustNotExist: true}, incr("a/2")}},
	} {
		w.Idempotency = region.Idempotency{Key: fmt.Sprint(i), Flags: w.RequestFlags()}
		results, errs := r.writer.DoAll(t.Context(), []region.Write{w, w})
		stored, err := r.writer.Do(t.Context(), w)
		results[0].Replayed = true
		if err := errors.Join(append(errs, err)...); err != nil || !reflect.DeepEqual(results, []region.Result{stored, stored}) {
			t.Fatalf("write %d: got %+v and then %+v: %v", i, results, stored, err)
		}
		replays = append(replays, stored)
	}
	lines := replays[2].BatchResults()
	if replays[0].ETag != r.prefsETag(t, "a/1") || !replays[1].Changed || lines[0].ETag != r.prefsETag(t, "a/2") || !lines[1].Changed || lines[2].Value != "1" {
		t.Errorf("got %+v", replays)
	}
	erasure := &region.Erasure{Stage: region.StageDeleting, Subject: region.Subject{Prefixes: []string{"a/"}}}
	if _, err := r.writer.Do(t.Context(), region.Write{Op: region.StartErasure, Key: "e", Erasure: erasure}); err != nil {
		t.Fatal(err)
	}
	for _, w := range []region.Write{patchIfMatch("a/1", 0), {Op: region.SetExpiry, RecordClass: region.Prefs, Key: "a/1", ExpiresAfter: time.Hour}} {
		if _, err := r.writer.Do(t.Context(), w); !errors.Is(err, region.ErrErased) {
			t.Errorf("during an erasure: got %v, want %v", err, region.ErrErased)
		}
	}
}

// storePrefs inserts records that the cache does not know. The writer must not run, because its Bloom filter would miss them.
func (r *rig) storePrefs(t *testing.T, keyPrefix string, records, fields int, value string) {
	t.Helper()
	_, err := r.sql(t).Exec(t.Context(), `insert into prefs_field (key, field, value, stamp, origin, seq, ordinal)
		select $1::text || k, f, $4, 1, 'eu', 1, f from generate_series(0, $2 - 1) k, generate_series(1, $3) f`, keyPrefix, records, fields, value)
	if err != nil {
		t.Fatal(err)
	}
}

func TestConditions_OfUncachedAndWidePrefs(t *testing.T) {
	r := &rig{dsn: newDatabase(t)}
	r.store, r.tracker, r.writer = r.open(t, r.dsn, nil)
	r.start(t, r.writer)() // This creates the schema.
	r.storePrefs(t, "small", 40, 3, "1")
	r.storePrefs(t, "wide", 1, 300, "1")
	r.storePrefs(t, "heavy", 1, 10, strings.Repeat("1", 50_000))
	r.storePrefs(t, "huge", 5, region.MaxIfMatchFields+1, "1")
	r.store, r.tracker, r.writer = r.open(t, r.dsn, nil)
	r.run(t, r.writer)
	var small, huge []region.Write
	for i := range 40 {
		small = append(small, patchIfMatch(fmt.Sprint("small", i)))
	}
	results, errs := r.writer.DoAll(t.Context(), small)
	for i, w := range small {
		if want := r.prefsETag(t, w.Key); results[i].ETag != want {
			t.Errorf("%s: got the tag %s, want %s: %v", w.Key, results[i].ETag, want, errs[i])
		}
	}
	for key, shownFields := range map[string]int{"wide0": 300, "heavy0": 0} {
		if result, err := r.writer.Do(t.Context(), patchIfMatch(key)); err != nil || result.ETag != 0 {
			t.Errorf("%s: an unconditional write has the tag %s: %v", key, result.ETag, err)
		}
		w := patchIfMatch(key, r.prefsETag(t, key))
		results, errs := r.writer.DoAll(t.Context(), []region.Write{w, w})
		failed, ok := errors.AsType[*region.ConditionError](errs[1])
		if want := r.prefsETag(t, key); !ok || results[0].ETag != want || failed.ETag != want || strings.Count(failed.Value, ":") != shownFields {
			t.Errorf("%s: got %+v and %v, want the tag %s and %d fields", key, results, errs, want, shownFields)
		}
	}
	for i := range 5 {
		huge = append(huge, patchIfMatch(fmt.Sprint("huge", i), 0))
	}
	_, errs = r.writer.DoAll(t.Context(), huge) // The last of them is beyond the rows that a transaction reads.
	if all := errors.Join(errs...); !errors.Is(all, region.ErrUnavailable) || strings.Count(all.Error(), region.ErrTooManyFields.Error()) != 4 {
		t.Errorf("got %v", errs)
	}
}
